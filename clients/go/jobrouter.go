package vez

import (
	"context"
	"errors"
	"fmt"
)

// Route returns a handler that passes each job to the handler of its type. An untyped handler is the fallback for all other jobs.
// [Client.Consume] rejects a route that is empty, or has two handlers for one type or two fallbacks.
//
// Without a fallback, it declines all other jobs (see [Decline]), so that a rolling deployment costs no attempts. A job of an
// unknown type is offered again until a worker runs it, or until it expires.
func Route(handlers ...Handler) Handler {
	r := &route{handlers: map[string]Handler{}, queues: map[string]string{}}
	if len(handlers) == 0 {
		r.err = invalid("Route requires at least one handler")
	}
	for _, handler := range handlers {
		if handler == nil {
			handler = HandlerFunc(nil)
		}
		queues, err := handler.types()
		for name, queue := range queues {
			if r.handlers[name] != nil && name == "" {
				err = invalid("Route allows only one untyped handler as its fallback. Create the others with JobType.Handler")
			} else if r.handlers[name] != nil {
				err = invalid("Route has two handlers for job type %s. Remove one, or rename its type", name)
			}
			r.handlers[name], r.queues[name] = handler, queue
		}
		r.err = firstError(r.err, err)
	}
	return r
}

type route struct {
	handlers map[string]Handler // By job type.
	queues   map[string]string
	err      error
}

func (r *route) types() (map[string]string, error) {
	return r.queues, r.err
}

func (r *route) Handle(ctx context.Context, job *Job) error {
	switch {
	case r.err != nil: // Consume cannot reject a route that a HandlerFunc calls.
		return &Verdict{Kind: KindDecline, Err: fmt.Errorf("the handler is invalid: %w", r.err), isUnknownType: true}
	case r.handlers[job.Type] != nil:
		return r.handlers[job.Type].Handle(ctx, job)
	case r.handlers[""] != nil:
		return r.handlers[""].Handle(ctx, job)
	case job.Type == "":
		return Decline(errors.New("the message has no job type. Publish it with a type, or add an untyped handler to the route"))
	}
	return &Verdict{Kind: KindDecline, Err: errors.New("unknown job type " + job.Type), isUnknownType: true}
}
