package worker

// OutcomeKind says how an attempt has ended.
type OutcomeKind string

// The kinds of outcomes. Package vez documents them.
const (
	Succeeded OutcomeKind = "succeeded"
	Retrying  OutcomeKind = "retrying"
	Postponed OutcomeKind = "postponed"
	Dead      OutcomeKind = "dead"
	Cancelled OutcomeKind = "cancelled"
	Released  OutcomeKind = "released"
	Lost      OutcomeKind = "lost"
	Unknown   OutcomeKind = "unknown"
)

// StopReason says why a handler should stop.
type StopReason string

// The reasons for a stop signal. Package vez documents them.
const (
	StopCancelled StopReason = "cancelled"
	StopTimeout   StopReason = "timeout"
	StopLeaseLost StopReason = "lease_lost"
	StopShutdown  StopReason = "shutdown"
)

// Notice is the subject of a warning.
type Notice string

// The notices. The shell has their texts.
const (
	NoticeAbandoned         Notice = "abandoned"
	NoticeDeclined          Notice = "declined"
	NoticeIgnoresStop       Notice = "ignores_stop"
	NoticeInvalidResponse   Notice = "invalid_response"
	NoticeInvalidVerdict    Notice = "invalid_verdict"
	NoticeLeaseLost         Notice = "lease_lost"
	NoticeNotPublished      Notice = "not_published"
	NoticeQueueMissing      Notice = "queue_missing"
	NoticeRejected          Notice = "rejected"
	NoticeReturnedAfterStop Notice = "returned_after_stop"
	NoticeSkipped           Notice = "skipped"
	NoticeStalled           Notice = "stalled"
	NoticeTooManyAbandoned  Notice = "too_many_abandoned"
	NoticeUnconfirmed       Notice = "unconfirmed"
	NoticeUnreachable       Notice = "unreachable"
	NoticeUnsettled         Notice = "unsettled"
)

// Failure says why a subscription ends by itself. It is empty if the application has stopped the worker.
type Failure string

// The failures of a subscription.
const (
	Rejected         Failure = "rejected"
	TooManyAbandoned Failure = "too_many_abandoned"
)

// Shell executes the state machine's actions. No method may block, or call the state machine or the application.
type Shell interface {
	// AllowsOneAttempt reports whether the application has limited a job type to one attempt.
	AllowsOneAttempt(jobType string) bool

	// Connect opens a stream after half to all of the delay, chosen at random. Answer with Opened or Closed.
	Connect(delay Micros)

	// Disconnect cancels the stream. Answer with Closed.
	Disconnect()

	// HalfClose tells the broker that no more requests follow. Answer with Closed once it has ended the stream.
	HalfClose()

	// Start arranges for Begin, and if that returns true, for the handler and Returned.
	Start(attempt *Attempt)

	// Signal gives a handler the stop signal.
	Signal(attempt *Attempt, reason StopReason)

	// Abandon gives up a handler that has not returned. It no longer occupies a slot. The result is its stack trace, in at
	// most 4,096 bytes; empty if it is unknown.
	Abandon(attempt *Attempt) string

	// Outcome reports how an attempt has ended, once for each handler call. Error trackers should see only errors.
	Outcome(attempt *Attempt, kind OutcomeKind, isError bool)

	// Log logs a warning. The attempt is nil if the notice concerns no single job.
	Log(notice Notice, attempt *Attempt, detail string)

	// End cancels the stream, or the wait for the next one, and ends the subscription.
	End(failure Failure)
}
