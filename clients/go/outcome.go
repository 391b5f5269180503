package vez

import (
	"context"
	"errors"
	"fmt"
	"strings"

	proto "example.com/vez/vezpb"
)

const (
	errorBytes = 1_000
	stackBytes = 4_000

	// A longer chain of wrapped errors is taken for a cycle.
	causeDepthMax = 1_000
)

// OutcomeHook is called once for each call of a handler, when the broker has decided what becomes of the job. Its context has
// the values of the handler's context, including those that middleware has added, and never ends.
//
// Each call has its own goroutine, so calls can overlap, and occupy no slot. While 1,000 calls are running, the worker starts no
// more jobs. [Client.Consume] waits up to Options.Timeout for the last calls. A panic is logged, and changes nothing.
//
// After an [AbandonedError], the handler may still be using the job.
type OutcomeHook func(ctx context.Context, job *Job, outcome Outcome)

// Outcome says how an attempt has ended.
type Outcome struct {
	// Kind is the broker's decision.
	Kind OutcomeKind

	// Err is the error of the handler and its middleware, or nil. It is [Permanent] if the broker has rejected the job's
	// messages or result, and an [*AbandonedError] if the handler hangs.
	Err error

	// IsError is whether an error tracker should report Err: it is the job's first unexpected failure, or has made the job a
	// dead letter. The client logs these failures at the level ERROR.
	IsError bool
}

// OutcomeKind says what has become of a job after an attempt.
type OutcomeKind string

// The kinds of outcomes.
const (
	OutcomeSucceeded OutcomeKind = "succeeded" // The message is acked.
	OutcomeRetrying  OutcomeKind = "retrying"  // The attempt has counted, and the job will run again.
	OutcomePostponed OutcomeKind = "postponed" // The attempt has not counted, as after Snooze or Decline.
	OutcomeDead      OutcomeKind = "dead"      // The job is a dead letter.
	OutcomeCancelled OutcomeKind = "cancelled" // The job was cancelled or replaced, or has expired.
	OutcomeReleased  OutcomeKind = "released"  // The message has returned to the queue, as during a shutdown.
	OutcomeLost      OutcomeKind = "lost"      // The lease had ended, so the job may run again.
	OutcomeUnknown   OutcomeKind = "unknown"   // The broker's answer is missing.
)

// AbandonedError is the error of a handler that has not returned within 5 seconds of its stop signal.
type AbandonedError struct {
	// Reason is that of the stop signal.
	Reason StopReason

	// Stack shows where the job's goroutine hangs. It can be empty if the process has thousands of goroutines.
	Stack string
}

// Error returns a description for people.
func (e *AbandonedError) Error() string {
	return fmt.Sprintf("the handler ignored the stop signal (%s), and was abandoned", e.Reason)
}

// Is lets errors.Is recognize the error as context.DeadlineExceeded.
func (e *AbandonedError) Is(target error) bool {
	return target == context.DeadlineExceeded
}

// result is how a handler has ended.
type result struct {
	err         error  // Nil after a success. Otherwise, it is safe to print and to unwrap.
	text, stack string // Short enough for a nack, and valid UTF-8.
	verdict     *Verdict
	isCanceled  bool // Whether the handler has returned the error of its context.
	used        map[string]uint64
}

// resultOf converts what a handler has returned. It panics if printing the error panics twice.
func resultOf(err error) result {
	if err == nil {
		return result{}
	}
	// fmt recovers from a panic in Error, and prints <nil> if a nil pointer has caused it.
	own := fmt.Sprint(err)
	if own == "<nil>" {
		return resultOf(fmt.Errorf("the handler returned a nil %T, which is not a nil error", err))
	}
	text := own
	isSound := walkCauses(err, causeDepthMax, func(cause error) {
		if len(text) >= errorBytes {
			return
		}
		if more := fmt.Sprint(cause); !strings.Contains(text, more) { // Most errors already quote their causes.
			text += "; caused by " + more
		}
	})
	failure := result{err: err, text: shortened(text, errorBytes)}
	if !isSound {
		failure.err = errors.New(failure.text)
		failure.verdict, _ = err.(*Verdict)
		return failure
	}
	errors.As(err, &failure.verdict)
	failure.isCanceled = errors.Is(err, context.Canceled)
	if panicked := (*PanicError)(nil); errors.As(err, &panicked) {
		failure.stack = shortened(panicked.Stack, stackBytes)
	} else if detailed := fmt.Sprintf("%+v", err); detailed != own { // Some libraries print a stack trace in this format.
		failure.stack = shortened(detailed, stackBytes)
	}
	return failure
}

// walkCauses visits the errors that err wraps, depth first. It returns false after a cycle, in which errors.As would never
// end, and if an Unwrap method panics.
func walkCauses(err error, depthMax int, visit func(cause error)) (isSound bool) {
	defer func() { recover() }()
	var causes []error
	switch wrapper := err.(type) {
	case interface{ Unwrap() error }:
		causes = []error{wrapper.Unwrap()}
	case interface{ Unwrap() []error }:
		causes = wrapper.Unwrap()
	case *PanicError:
		cause, _ := wrapper.Value.(error)
		causes = []error{cause}
	}
	for _, cause := range causes {
		if cause != nil {
			if visit(cause); depthMax == 0 || !walkCauses(cause, depthMax-1, visit) {
				return false
			}
		}
	}
	return true
}

// rejected returns the result of a handler whose ack cannot be applied.
func rejected(why string) result {
	return result{err: Permanent(errors.New(why)), text: why}
}

func shortened(text string, bytesMax int) string {
	return strings.ToValidUTF8(text[:min(len(text), bytesMax)], "?")
}

// isPostponed returns whether the handler only asks to run later.
func (r result) isPostponed() bool {
	return r.verdict != nil && (r.verdict.Kind == KindSnooze || r.verdict.Kind == KindPause || r.verdict.Kind == KindDecline)
}

func (r result) nack() *proto.Nack {
	nack := &proto.Nack{Error: r.text, StackTrace: r.stack, Used: r.used}
	if r.verdict != nil {
		r.verdict.addTo(nack)
	}
	return nack
}
