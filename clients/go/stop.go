package vez

import (
	"context"
	"sync"
	"time"
)

// StopReason says why a handler's context was cancelled.
type StopReason string

// The reasons to stop a job. To abort a job, return an error, such as ctx.Err(), because nil still acks the
// message. If it ignores the signal for 5 seconds, the worker logs this and settles the message as if it had given up.
const (
	// StopCancelled means that the message was cancelled, or that an operator has stopped the job.
	StopCancelled StopReason = "cancelled"

	// StopTimeout means that the job has exceeded Settings.Timeout. Giving up is a failed attempt.
	StopTimeout StopReason = "timeout"

	// StopLeaseLost means that another worker may have the job. If none has, the handler can still finish it, however late.
	StopLeaseLost StopReason = "lease_lost"

	// StopShutdown means that Options.ShutdownTimeout has expired. Giving up releases the message, and is not an attempt.
	StopShutdown StopReason = "shutdown"
)

// stopSignal is the context of a handler, and the first reason for its cancellation.
type stopSignal struct {
	ctx    context.Context
	cancel context.CancelFunc

	mutex  sync.Mutex
	raised StopReason
}

// newStopSignal returns a signal that is raised after a timeout, unless that is 0.
func newStopSignal(timeout time.Duration) *stopSignal {
	signal := &stopSignal{}
	if timeout > 0 {
		signal.ctx, signal.cancel = context.WithTimeout(context.Background(), timeout)
	} else {
		signal.ctx, signal.cancel = context.WithCancel(context.Background())
	}
	return signal
}

func (s *stopSignal) raise(reason StopReason) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.ctx.Err() == nil {
		s.raised = reason
		s.cancel()
	}
}

func (s *stopSignal) reason() StopReason {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.ctx.Err() == context.DeadlineExceeded {
		return StopTimeout
	}
	return s.raised
}
