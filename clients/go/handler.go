package vez

import "context"

// Handler processes jobs. Create one with [JobType.Handler], [Route], [JSON], [Returning] or [HandlerFunc].
type Handler interface {
	// Handle processes a job. Returning nil acks the message. An error is a failed attempt, unless it is or wraps a Verdict.
	// The context ends when the handler should stop; see StopReason.
	Handle(ctx context.Context, job *Job) error

	// types returns the queue of each job type that the handler accepts. The empty type stands for all jobs.
	types() (map[string]string, error)
}

// HandlerFunc is an untyped [Handler], which accepts every job.
type HandlerFunc func(ctx context.Context, job *Job) error

// Handle calls f.
func (f HandlerFunc) Handle(ctx context.Context, job *Job) error {
	return f(ctx, job)
}

func (f HandlerFunc) types() (map[string]string, error) {
	if f == nil {
		return nil, invalid("handler must not be nil")
	}
	return map[string]string{"": ""}, nil
}
