package worker

import "cmp"

const (
	aheadMax = 256
	horizon  = 10 * millisecond

	// A longer round trip means that the broker is busy, and more credit does not help.
	roundTripMax = 250 * millisecond

	// With jobs of this many round trips, prefetching would gain at most a tenth in throughput.
	slowJobRoundTrips = 10
)

// prefetchWindow knows how many messages to fetch ahead for short jobs. See docs/reference/lifecycle.md.
type prefetchWindow struct {
	succeededAt []Micros // Of the latest jobs.
	jobTime     Micros   // A moving average; 0 until a job has succeeded.
	roundTrip   Micros   // Close to the recent minimum.
}

func (w *prefetchWindow) succeeded(duration, at Micros) {
	w.jobTime = max(1, (7*cmp.Or(w.jobTime, duration)+duration)/8)
	w.succeededAt = append(w.succeededAt[max(0, len(w.succeededAt)-aheadMax):], at)
}

func (w *prefetchWindow) answered(roundTrip Micros) {
	w.roundTrip = min(roundTrip, (31*cmp.Or(w.roundTrip, roundTrip)+roundTrip)/32)
}

// size returns how many messages may wait: as many as the handlers have just finished, unless the jobs are slow.
func (w *prefetchWindow) size(at Micros) int {
	roundTrip := min(w.roundTrip, roundTripMax)
	for since := at - max(horizon, 2*roundTrip); len(w.succeededAt) > 0 && w.succeededAt[0] < since; {
		pop(&w.succeededAt)
	}
	if w.jobTime >= slowJobRoundTrips*roundTrip {
		return 0
	}
	return max(0, len(w.succeededAt)-1) // A single job is no sign of a backlog.
}
