package vez

import (
	"context"
	"sync"
	"time"

	proto "example.com/vez/vezpb"
)

const renewInterval = 30 * time.Second

const supersededWarning = "Queue %s: another process holds a newer declaration of its schedules. This one applies two minutes " +
	"after that process has gone. If no deployment is in progress, let only one service declare the queue's schedules"

// DeclareSchedules declares the schedules of an existing queue as a set: up to 1,000 messages with a [UniqueKey], and
// [Cron] or [Every]. Schedules of the previous declaration end unless they are in this one. Those from [Client.Publish]
// are not affected, and neither Publish nor Cancel can change declared ones. It requires admin permission for the queue.
//
// The client holds the declaration until it is closed or declares the queue again; ctx limits only this call. The newest
// declaration that a live process holds applies, so an old release that restarts only logs a warning.
func (c *Client) DeclareSchedules(ctx context.Context, queue string, schedules []Message) error {
	return c.declareSchedules(ctx, &proto.DeclareSchedulesRequest{Queue: queue}, schedules)
}

// ForceSchedules is [Client.DeclareSchedules] for deployment scripts: the declaration applies in any case, and is not held.
func (c *Client) ForceSchedules(ctx context.Context, queue string, schedules []Message) error {
	return c.declareSchedules(ctx, &proto.DeclareSchedulesRequest{Queue: queue, Force: true}, schedules)
}

func (c *Client) declareSchedules(ctx context.Context, request *proto.DeclareSchedulesRequest, schedules []Message) error {
	for i, message := range schedules {
		encoded, err := message.encodeOrdinary(nil)
		if err != nil {
			return err
		}
		if message.queue != request.Queue || encoded.Repeat == nil {
			return invalid("schedules[%d] must be a message for queue %s with Cron or Every", i, request.Queue)
		}
		request.Schedules = append(request.Schedules, encoded)
	}
	response := &proto.DeclareSchedulesResponse{}
	if err := c.call(ctx, "VezAdmin/DeclareSchedules", request, response, isTransient); err != nil {
		return err // The previous declaration is still held.
	}
	if response.Superseded {
		c.warn(supersededWarning, request.Queue)
	}
	if held := c.schedules.replace(request.Queue); !request.Force {
		go c.renew(held, request, response.Superseded)
	}
	return nil
}

// renew repeats a declaration until ctx ends, so that the broker knows that a live process still wants it.
func (c *Client) renew(ctx context.Context, request *proto.DeclareSchedulesRequest, wasSuperseded bool) {
	for hasFailed := false; ; {
		select {
		case <-time.After(c.schedules.interval):
		case <-ctx.Done():
			return
		}
		response := &proto.DeclareSchedulesResponse{}
		err := c.call(ctx, "VezAdmin/DeclareSchedules", request, response, func(*Error) bool { return false })
		switch {
		case ctx.Err() != nil:
			return
		case err != nil && !hasFailed:
			c.warn("Queue %s: cannot renew the declared schedules, retrying: %v", request.Queue, err)
		case response.Superseded && !wasSuperseded:
			c.warn(supersededWarning, request.Queue)
		}
		if hasFailed = err != nil; !hasFailed {
			wasSuperseded = response.Superseded
		}
	}
}

// heldSchedules tracks which declarations a client renews.
type heldSchedules struct {
	interval time.Duration
	ctx      context.Context
	close    context.CancelFunc
	releases sync.Map // A context.CancelFunc for each queue.
}

func newHeldSchedules() *heldSchedules {
	ctx, cancel := context.WithCancel(context.Background())
	return &heldSchedules{interval: renewInterval, ctx: ctx, close: cancel}
}

// replace releases the declaration of a queue, and returns a context that lasts as long as the next one is held.
func (h *heldSchedules) replace(queue string) context.Context {
	ctx, release := context.WithCancel(h.ctx)
	if previous, ok := h.releases.Swap(queue, release); ok {
		previous.(context.CancelFunc)()
	}
	return ctx
}
