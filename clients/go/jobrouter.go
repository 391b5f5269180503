package vez

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"
)

const (
	unknownTypeSnooze = 10 * time.Second
	unknownTypeGrace  = 15 * time.Minute
	unknownTypesMax   = 1_000
)

// Route returns a handler that passes each job to the handler of its type. An untyped handler is the fallback for all other jobs.
// [Client.Consume] rejects a route that is empty, or has two handlers for one type or two fallbacks.
//
// Without a fallback, a job without a type fails. A job of an unknown type is logged and snoozed for 10 seconds, so that a rolling
// deployment costs no attempts. Once the worker has seen that type for 15 minutes, such jobs fail too.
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
		job.routing.warnOnce("snoozing all jobs because the handler is invalid: %v", r.err)
		return fmt.Errorf("%w; %w", r.err, Snooze(unknownTypeSnooze))
	case r.handlers[job.Type] != nil:
		return r.handlers[job.Type].Handle(ctx, job)
	case r.handlers[""] != nil:
		return r.handlers[""].Handle(ctx, job)
	case job.Type == "":
		return errors.New("the message has no job type. Publish it with a type, or add an untyped handler to the route")
	case job.routing.tolerates(job.Type, time.Now()):
		return fmt.Errorf("unknown job type; %w", Snooze(unknownTypeSnooze))
	}
	return errors.New("unknown job type. Add its handler to every worker of this queue")
}

// routing is what one call of Consume remembers about job types. It is nil in unit tests.
type routing struct {
	warn   func(text string)
	warned sync.Map

	mutex       sync.Mutex
	firstSeen   map[string]time.Time // By unknown type.
	nextWarning time.Time
}

func (r *routing) warnOnce(format string, values ...any) {
	if r != nil {
		text := fmt.Sprintf(format, values...)
		if _, isRepeated := r.warned.LoadOrStore(text, true); !isRepeated {
			r.warn(text)
		}
	}
}

// tolerates records a job of an unknown type, and returns whether the type is still in its grace period.
func (r *routing) tolerates(name string, now time.Time) bool {
	if r == nil {
		return true
	}
	r.mutex.Lock()
	defer r.mutex.Unlock()
	since, wasSeen := r.firstSeen[name]
	if !wasSeen && len(r.firstSeen) < unknownTypesMax { // Further types keep their grace indefinitely.
		r.firstSeen[name], r.nextWarning = now, now
	} else if wasSeen && now.Sub(since) >= unknownTypeGrace {
		return false
	}
	if !now.Before(r.nextWarning) {
		r.nextWarning = now.Add(time.Minute)
		r.warn(fmt.Sprintf("snoozing jobs of unknown job type %s for up to 15 minutes. Deploy its handler to every worker", name))
	}
	return true
}
