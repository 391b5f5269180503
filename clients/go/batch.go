package vez

import (
	"context"
	"fmt"
	"sync"

	"google.golang.org/grpc/codes"

	"example.com/vez/internal/proto"
)

// Batch is an open batch of jobs. Goroutines may share it until the fill function returns.
type Batch struct {
	// Name of the follow-up, for Client.Lookup and Client.Cancel.
	Name string

	publish func(queue string, member Message) error
}

// Publish adds a member, which gets the batch's tenant. Like Client.Send, it does not wait for the answer, so it may return
// the error of an earlier member. After any error, the batch fails.
func (b *Batch) Publish(queue string, payload any, options ...Option) error {
	return b.publish(queue, Message{payload, options})
}

// Batch runs a batch of jobs. The function fill publishes the members, which start at once. When it has returned and all
// members are durable, Batch closes the batch, and returns its follow-up. The follow-up is delivered when all members have
// ended, and has their Job.Counts. By default, it has a random Name, and a BatchTimeout of 7 days.
//
// If fill returns an error or panics, or a member is not accepted, the follow-up is cancelled. The members that were accepted
// still run.
func (c *Client) Batch(ctx context.Context, queue string, followUp Message, fill func(batch *Batch) error) (Published, error) {
	message, err := followUp.encodeFollowUp(c.injector(ctx))
	if err = firstError(err, checkText("queue", queue)); err != nil {
		return Published{}, err
	}
	if fill == nil {
		return Published{}, invalid("fill must not be nil")
	}
	message.IdempotencyKey = randomText()
	published, err := c.publish(ctx, queue, message)
	if err != nil {
		return Published{}, err
	}
	reference := &proto.BatchRef{Queue: queue, Name: published.Name, MessageId: published.ID}
	cell := c.cells.of(queue, message.Tenant)
	open := &members{ctx: ctx, client: c, cell: cell, tenant: message.Tenant, reference: reference, keys: map[[2]string]bool{}}
	isComplete := false
	defer func() {
		if !isComplete {
			open.cancel()
		}
	}()
	if err := firstError(fill(&Batch{Name: published.Name, publish: open.publish}), open.finish(), ctx.Err()); err != nil {
		return Published{}, err
	}
	isComplete = true
	request := &proto.CloseBatchRequest{Batch: reference, Tenant: open.tenant}
	return published, c.call(ctx, cell, "VezService/CloseBatch", request, &proto.CloseBatchResponse{}, isHarmless)
}

// members tracks the members of a batch that a producer has opened.
type members struct {
	ctx       context.Context
	client    *Client
	cell      *cell
	tenant    string
	reference *proto.BatchRef

	mutex      sync.Mutex
	unanswered []member
	keys       map[[2]string]bool // Queues and idempotency keys.
	err        error
	isFinished bool
}

type member struct {
	result *Result
	newKey string // The program's idempotency key, unless an earlier member has the same.
}

func (m *members) publish(queue string, message Message) error {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	if m.isFinished {
		return invalid("the batch is not open. Its function must wait for all goroutines that publish members")
	}
	for len(m.unanswered) > 0 && isClosed(m.unanswered[0].result.done) {
		m.awaitFirst()
	}
	if m.err == nil {
		m.err = m.send(queue, message)
	}
	return m.err
}

func (m *members) send(queue string, message Message) error {
	encoded, err := m.client.encode(m.ctx, queue, message)
	if err == nil {
		err = within(m.tenant, encoded, m.reference)
	}
	if err == nil && m.tenant == "" {
		err = m.cell.checkStays(queue, message)
	}
	if err != nil {
		return err
	}
	var added member
	if key := [2]string{queue, encoded.IdempotencyKey}; key[1] != "" && !m.keys[key] {
		m.keys[key], added.newKey = true, key[1]
	}
	if added.result, err = m.cell.publisher.send(m.ctx, queue, encoded, true); err == nil {
		m.unanswered = append(m.unanswered, added)
	}
	return err
}

func (m *members) awaitFirst() {
	oldest := m.unanswered[0]
	m.unanswered = m.unanswered[1:]
	published, err := m.cell.publisher.await(m.ctx, oldest.result)
	if published.Duplicate && oldest.newKey != "" {
		err = &Error{Code: codes.AlreadyExists, message: fmt.Sprintf("the member with the idempotency key %q was published "+
			"before this batch, so the follow-up would not wait for it. Use keys that are unique to the batch", oldest.newKey)}
	}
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

// cancel cancels the follow-up, even if the context has ended, unless a newer batch has taken its name.
func (m *members) cancel() {
	m.finish()
	queue, name := m.reference.Queue, m.reference.Name
	status, err := m.client.Lookup(context.Background(), queue, m.tenant, name, 0)
	if err == nil && status.ID == m.reference.MessageId {
		_, err = m.client.Cancel(context.Background(), queue, m.tenant, name)
	}
	if err != nil {
		m.cell.warn("Queue %s: cannot cancel batch %s, so it will time out: %v", queue, name, err)
	}
}
