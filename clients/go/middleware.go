package vez

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"sync/atomic"
)

// Middleware runs around every handler of a client. It must call next once, which runs the remaining middleware and the handler.
// Returning nil without this call fails the attempt. Derive the context for next from ctx, which carries the stop signal.
//
// Middleware may replace the handler's error, for example by a [Verdict], but returning nil does not make a failed attempt
// succeed. If another goroutine has called next, the client waits for it to return.
type Middleware func(ctx context.Context, job *Job, next func(context.Context) error) error

// PanicError is the error that middleware gets if the handler or inner middleware has panicked.
type PanicError struct {
	// Value is the argument of panic.
	Value any

	// Stack is the stack trace of the panicking goroutine.
	Stack string
}

// Error returns the panic's value as text.
func (e *PanicError) Error() string {
	return fmt.Sprint("panic: ", e.Value)
}

var errExited = errors.New("the handler ended with runtime.Goexit or a panic")

// handle runs a job through middleware and its handler. Only a function that returns nil succeeds: recover cannot tell
// runtime.Goexit and panic(nil) from that.
func (c *Client) handle(ctx context.Context, job *Job, middleware []Middleware, handler Handler) (err error) {
	err = errExited
	defer func() {
		if value := recover(); value != nil {
			err = &PanicError{value, string(debug.Stack())}
		}
	}()
	if ctx == nil {
		return errors.New("middleware must pass a context to next")
	}
	job.effects.setContext(ctx, c.injector(ctx))
	if len(middleware) == 0 {
		return firstError(handler.Handle(ctx, job), job.effects.failure())
	}
	return middleware[0].around(ctx, job, func(ctx context.Context) error { return c.handle(ctx, job, middleware[1:], handler) })
}

// around calls the middleware, and returns nil only if inner has run and succeeded.
func (m Middleware) around(ctx context.Context, job *Job, inner func(context.Context) error) (err error) {
	var isUsed atomic.Bool
	innerErr, ended := errExited, make(chan struct{})
	defer func() {
		if isUsed.Swap(true) {
			<-ended
			err = firstError(err, innerErr)
		} else if err == nil {
			err = errors.New("middleware returned without calling next. To skip a job, return a verdict")
		}
	}()
	return m(ctx, job, func(ctx context.Context) error {
		if isUsed.Swap(true) {
			return errors.New("middleware must call next only once, and before it returns")
		}
		defer close(ended)
		innerErr = inner(ctx)
		return innerErr
	})
}

// HasKnownType returns whether the job has reached a handler of its [JobType]. Use only such types as labels of metrics,
// because producers can invent any number of others.
func (j *Job) HasKnownType() bool {
	return j.own().hasKnownType.Load()
}
