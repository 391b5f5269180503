package vez

import (
	"context"
	"sync"
	"time"
)

// StopReason says why a handler's context was cancelled.
type StopReason string

// The reasons to stop a job. To abort a job, return an error, such as ctx.Err(), because nil still acks the
// message.
//
// A handler that ignores the signal for 5 seconds is abandoned, except after StopLeaseLost: the worker settles the message as if
// the handler had given up, and gives its slot to another job. Once as many abandoned handlers are running as the worker has
// slots, but at least four, [Client.Consume] finishes the other jobs and fails with the reason HANDLERS_HUNG.
const (
	// StopCancelled means that the message was cancelled, or that an operator has stopped the job.
	StopCancelled StopReason = "cancelled"

	// StopTimeout means that the job has exceeded Settings.Timeout or JobType.Timeout. Giving up is a failed attempt.
	StopTimeout StopReason = "timeout"

	// StopLeaseLost means that another worker may have the job. If none has, the handler can still finish it, however late.
	StopLeaseLost StopReason = "lease_lost"

	// StopShutdown means that Options.ShutdownTimeout has expired. Giving up releases the message, and is not an attempt.
	StopShutdown StopReason = "shutdown"
)

// stopSignal is the context of a handler, and the first reason for its cancellation.
type stopSignal struct {
	ctx       context.Context
	cancel    context.CancelFunc
	startedAt time.Time // When all timeouts begin.

	mutex    sync.Mutex
	raised   StopReason
	deadline time.Time // The earliest one; zero for none.
}

func newStopSignal(values context.Context) *stopSignal {
	ctx, cancel := context.WithCancel(values)
	return &stopSignal{ctx: ctx, cancel: cancel, startedAt: time.Now()}
}

// withTimeout limits the job's time, unless the timeout is 0.
func (s *stopSignal) withTimeout(ctx context.Context, timeout time.Duration) (context.Context, context.CancelFunc) {
	if timeout == 0 {
		return ctx, func() {}
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if deadline := s.startedAt.Add(timeout); s.deadline.IsZero() || deadline.Before(s.deadline) {
		s.deadline = deadline
	}
	return context.WithDeadline(ctx, s.deadline)
}

func (s *stopSignal) isOverdue() bool {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return !s.deadline.IsZero() && !time.Now().Before(s.deadline)
}

// raise does nothing after the deadline, so that the handler's context reports DeadlineExceeded.
func (s *stopSignal) raise(reason StopReason) {
	isOverdue := s.isOverdue()
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.ctx.Err() == nil && !isOverdue {
		s.raised = reason
		s.cancel()
	}
}

// end makes the reason final, once the handler has returned.
func (s *stopSignal) end() {
	s.raise("")
}

func (s *stopSignal) reason() StopReason {
	isOverdue := s.isOverdue()
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.ctx.Err() == nil && isOverdue {
		return StopTimeout
	}
	return s.raised
}
