package vez

import "context"

// PublishObserver is called at the start of Publish, PublishAll, Send and Batch. The context that it returns goes to Options.Headers.
// The client calls end once with the outcome, possibly from another goroutine. The ID is empty for PublishAll.
type PublishObserver func(ctx context.Context, call PublishCall) (_ context.Context, end func(id string, err error))

// PublishCall describes the messages of one call; for a batch, its follow-up.
type PublishCall struct {
	// Queue, Tenant and Type are empty unless all messages have the same.
	Queue, Tenant, Type string

	// Count is the number of messages.
	Count int
}

func (c *Client) observe(ctx context.Context, messages ...Message) (context.Context, func(id string, err error)) {
	if c.options.OnPublish == nil || len(messages) == 0 {
		return ctx, func(string, error) {}
	}
	call := PublishCall{Count: len(messages)}
	for i, message := range messages {
		share := func(field *string, value string) {
			if i > 0 && *field != value {
				value = ""
			}
			*field = value
		}
		share(&call.Queue, message.queue)
		if fields, err := message.draft(); err == nil { // The call itself returns the error.
			share(&call.Tenant, fields.Tenant)
			share(&call.Type, fields.Type)
		}
	}
	return c.options.OnPublish(ctx, call)
}

// injector returns a function that adds the headers of a context that a message lacks; nil without Options.Headers.
func (c *Client) injector(ctx context.Context) func(map[string]string) {
	if c.options.Headers == nil {
		return nil
	}
	return func(headers map[string]string) {
		for name, value := range c.options.Headers(ctx) {
			if _, isSet := headers[name]; !isSet {
				headers[name] = value
			}
		}
	}
}
