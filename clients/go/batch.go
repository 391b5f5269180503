package vez

import (
	"context"
	"sync"

	proto "example.com/vez/vezpb"
)

// Each batch has its own buffer. In the publisher's, members that wait for room in a backlog would block other messages.
const membersBytes = unansweredBytes / 16

// Batch is an open batch of jobs, and its [Handle]. Goroutines may share it until the fill function returns.
type Batch struct {
	// Published is the follow-up. In Job.Batch, it has no ID or Status, because only the ack publishes it.
	Published

	publish func(member Message) error
}

// Publish adds a member, which gets the batch's tenant and takes no [IdempotencyKey]. Like [Client.Send], it blocks only
// while its buffer is full, so it may return the error of an earlier member. After any error, the batch fails.
func (b *Batch) Publish(member Message) error {
	return b.publish(member)
}

// Batch runs a batch of jobs. The function fill publishes the members, which start at once. When it has returned and all
// members are durable, Batch closes the batch, and returns its follow-up. The follow-up is delivered when all members have
// ended, and has their Job.Counts. By default, it has a random [UniqueKey], and a [BatchTimeout] of 7 days. If it is
// Skipped, fill still runs, but its members are discarded. While the tenant's backlog is full, each member waits up to
// Options.Timeout.
//
// If fill returns an error or panics, or a member is not accepted, the batch is cancelled: members that have not started
// are dropped, and its key is free. Batch returns the follow-up along with the error. If the batch times out, or is cancelled
// or purged while it is open, the error matches [ErrBatchClosed].
func (c *Client) Batch(ctx context.Context, followUp Message, fill func(batch *Batch) error) (published Published, err error) {
	ctx, end := c.observe(ctx, followUp)
	defer func() { end(published.ID, err) }()
	message, err := followUp.encodeFollowUp(c.injector(ctx))
	if err != nil {
		return Published{}, err
	}
	if fill == nil {
		return Published{}, invalid("fill must not be nil")
	}
	message.IdempotencyKey = randomText()
	published, err = c.publish(ctx, followUp.queue, message)
	if err != nil {
		return Published{}, err
	}
	if published.Status == Duplicate { // The client's own retry.
		published.Status = Created
	}
	open := &members{client: c, followUp: published, backlogs: map[string]*backlog{}}
	open.reference = &proto.BatchRef{Queue: published.Queue, UniqueKey: published.UniqueKey, MessageId: published.ID}
	open.ctx, open.giveUp = context.WithCancel(ctx)
	isComplete := false
	defer func() {
		if open.giveUp(); !isComplete {
			open.cancel()
		}
	}()
	if err := fill(&Batch{published, open.publish}); err != nil {
		return published, err
	}
	if err := firstError(open.finish(), ctx.Err()); err != nil {
		return published, err
	}
	isComplete = true
	return published, open.close(false)
}

// members tracks the members of a batch that a producer has opened.
type members struct {
	ctx       context.Context
	giveUp    context.CancelFunc // Stops sending members.
	client    *Client
	followUp  Published
	reference *proto.BatchRef

	mutex      sync.Mutex
	unanswered []*Result
	bytes      int                 // Of the unanswered members.
	backlogs   map[string]*backlog // By queue.
	err        error
	isFinished bool
}

func (m *members) publish(message Message) error {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	if m.isFinished {
		return invalid("the batch is not open. Its function must wait for all goroutines that publish members")
	}
	for len(m.unanswered) > 0 && (m.bytes >= membersBytes || isClosed(m.unanswered[0].done)) {
		m.awaitFirst()
	}
	if m.err == nil {
		m.err = m.send(message)
	}
	return m.err
}

func (m *members) send(message Message) error {
	encoded, err := message.encodeOrdinary(m.client.injector(m.ctx))
	if encoded.GetIdempotencyKey() != "" {
		return invalid("IdempotencyKey is not allowed for a member, because the batch would not wait for a duplicate. " +
			"Give the follow-up a UniqueKey instead")
	}
	if err == nil {
		err = within(m.followUp.Tenant, encoded, m.reference)
	}
	if err != nil || m.followUp.Status == Skipped {
		return err
	}
	if m.backlogs[message.queue] == nil {
		m.backlogs[message.queue] = &backlog{}
	}
	result, err := m.client.publisher.send(m.ctx, message.queue, encoded, true, m.backlogs[message.queue])
	if err == nil {
		m.unanswered, m.bytes = append(m.unanswered, result), m.bytes+result.size+messageBytes
	}
	return err
}

func (m *members) awaitFirst() {
	if m.err != nil {
		m.giveUp()
	}
	oldest := m.unanswered[0]
	m.unanswered, m.bytes = m.unanswered[1:], m.bytes-oldest.size-messageBytes
	_, err := m.client.publisher.await(m.ctx, oldest)
	m.err = firstError(m.err, err)
}

// finish waits for all members, and returns the first error.
func (m *members) finish() error {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	for m.isFinished = true; len(m.unanswered) > 0; {
		m.awaitFirst()
	}
	return m.err
}

// close closes or cancels the batch. It ignores the context, because an open batch would hold its key until its timeout.
func (m *members) close(cancel bool) error {
	if m.followUp.Status == Skipped { // The batch belongs to another producer.
		return nil
	}
	request := &proto.CloseBatchRequest{Batch: m.reference, Tenant: m.followUp.Tenant, Cancel: cancel}
	return m.client.call(context.Background(), "VezService/CloseBatch", request, &proto.CloseBatchResponse{}, isTransient)
}

func (m *members) cancel() {
	m.finish()
	if err := m.close(true); err != nil {
		m.client.warn("Queue %s: cannot cancel batch %s, so it will time out: %v", m.followUp.Queue, m.followUp.ID, err)
	}
}
