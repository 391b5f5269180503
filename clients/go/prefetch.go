package vez

import (
	"cmp"
	"slices"
	"time"

	proto "example.com/vez/vezpb"
)

const (
	aheadMax    = 256
	horizonTime = 10 * time.Millisecond

	// A longer round trip means that the broker is busy, and more credit does not help.
	roundTripMax = 250 * time.Millisecond

	// With jobs of this many round trips, prefetching would gain at most a tenth in throughput.
	slowJobRoundTrips = 10
)

// prefetch has the deliveries that wait for a free handler, and knows how many of them a consumer should ask for. See
// docs/reference/lifecycle.md.
type prefetch struct {
	waiting     []prefetched
	tick        int // Waits are counted in timer ticks, so that a short pause of the process releases nothing.
	takenTick   int
	succeededAt []time.Time   // Of the latest jobs.
	jobTime     time.Duration // A moving average.
	roundTrip   time.Duration // Close to the recent minimum.
}

type prefetched struct {
	delivery *proto.Delivery
	tick     int
}

// isStale returns whether a message has waited for a whole tick, or no handler has become free for that long.
func (p *prefetch) isStale() bool {
	return len(p.waiting) > 0 && p.tick-min(p.waiting[0].tick, p.takenTick) >= 2
}

func (p *prefetch) add(delivery *proto.Delivery) {
	p.waiting = append(p.waiting, prefetched{delivery, p.tick})
}

func (p *prefetch) take() *proto.Delivery {
	delivery := p.waiting[0].delivery
	p.waiting[0] = prefetched{} // The array would keep the payload.
	p.waiting, p.takenTick = p.waiting[1:], p.tick
	return delivery
}

// remove removes and returns the deliveries with these lease IDs, or all for nil.
func (p *prefetch) remove(only map[string]bool) (removed []*proto.Delivery) {
	p.waiting = slices.DeleteFunc(p.waiting, func(each prefetched) bool {
		matches := only == nil || only[string(each.delivery.LeaseId)]
		if matches {
			removed = append(removed, each.delivery)
		}
		return matches
	})
	return removed
}

func (p *prefetch) succeeded(took time.Duration, now time.Time) {
	known := cmp.Or(p.jobTime, took)
	p.jobTime = known + (took-known)/8
	p.succeededAt = append(p.succeededAt[max(0, len(p.succeededAt)-aheadMax):], now)
}

func (p *prefetch) answered(took time.Duration) {
	known := cmp.Or(p.roundTrip, took)
	p.roundTrip = min(took, known+(took-known)/32)
}

// wanted returns how many messages may wait: as many as the handlers have just finished, unless the jobs are slow.
func (p *prefetch) wanted(now time.Time) int {
	roundTrip := min(p.roundTrip, roundTripMax)
	for len(p.succeededAt) > 0 && now.Sub(p.succeededAt[0]) > max(horizonTime, 2*roundTrip) {
		p.succeededAt = p.succeededAt[1:]
	}
	if p.jobTime >= slowJobRoundTrips*roundTrip {
		return 0
	}
	return max(0, len(p.succeededAt)-1) // A single job is no sign of a backlog.
}
