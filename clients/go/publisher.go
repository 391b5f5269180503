package vez

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	protobuf "google.golang.org/protobuf/proto"

	"example.com/vez/internal/proto"
)

const (
	// Small enough that the broker can process a batch while the next one is collected.
	batchMessages = 512
	batchBytes    = 256 * 1024

	// Any broker accepts a batch of this size.
	firstBatchBytes = 48 * 1024

	// Memory for unanswered messages. Each counts with 2 KiB more than its size.
	unansweredBytes = 32 * 1024 * 1024
	messageBytes    = 2 * 1024

	// After this time without messages for a queue, its stream ends.
	idleTime = 10 * time.Second
)

// Message is a message to publish.
type Message struct {
	// Payload is the content, which the broker never interprets.
	Payload []byte

	// Headers contain for example the tenant, from which the on_enqueue script of the queue derives the fairness key.
	Headers map[string]string

	// IdempotencyKey has 1 to 128 bytes, or is empty. If a message with the same key was accepted for the same queue
	// within the last 10 minutes, or is still there, the broker returns its ID and does not enqueue this one.
	IdempotencyKey string

	// Delay is how long the message waits before it can be delivered, up to ten years.
	Delay time.Duration

	// TTL is for how long it can be delivered after that; 0 for ever. An expired message is removed.
	TTL time.Duration

	// Name is for replacing and cancelling the message. It is unique in the queue and has at most 128 bytes. If a message
	// with this name waits, this one replaces it.
	Name string

	// MaxDelay limits the delay, however often messages replace each other: it ends at the latest this long after the first
	// of them was accepted; 0 for no limit.
	MaxDelay time.Duration
}

func (m *Message) encode(headers map[string]string) *proto.NewMessage {
	return &proto.NewMessage{
		Payload:        m.Payload,
		Headers:        headers,
		IdempotencyKey: m.IdempotencyKey,
		DelayMs:        millis(m.Delay),
		TtlMs:          millis(m.TTL),
		Name:           m.Name,
		MaxDelayMs:     millis(m.MaxDelay),
	}
}

// millis rounds up, so that a message is never early.
func millis(duration time.Duration) uint64 {
	return uint64((duration + time.Millisecond - 1) / time.Millisecond)
}

// Result is the outcome of a message, which may not be known yet.
type Result struct {
	done chan struct{}
	id   string
	err  error
}

// Get waits until the message is durable, and returns its ID.
func (r *Result) Get(ctx context.Context) (string, error) {
	select {
	case <-r.done:
		return r.id, r.err
	case <-ctx.Done():
		return "", ctx.Err()
	}
}

// outcome is the ID of a message, or the reason why it was not accepted.
type outcome struct {
	id  string
	err *Error
}

// outgoing is a message that is not answered.
type outgoing struct {
	message   *proto.NewMessage
	size      int
	deadline  time.Time
	result    *Result
	isUnknown bool // Whether an earlier attempt may have been accepted.
}

// mayRepeat returns whether sending the message again may help, and creates no duplicate.
func (o *outgoing) mayRepeat(err *Error) bool {
	if err.Reason == outcomeUnknown {
		o.isUnknown = true
		return o.message.IdempotencyKey != ""
	}
	return err.Retryable()
}

// publisher sends messages to any number of queues.
type publisher struct {
	nodes   *nodes
	timeout time.Duration
	closing chan struct{}

	mutex      sync.Mutex
	outboxes   map[string]*outbox
	unanswered int           // bytes
	answered   chan struct{} // Closed with the next answer.
}

func newPublisher(nodes *nodes, timeout time.Duration) *publisher {
	return &publisher{
		nodes:    nodes,
		timeout:  timeout,
		closing:  make(chan struct{}),
		outboxes: map[string]*outbox{},
		answered: make(chan struct{}),
	}
}

func (p *publisher) send(ctx context.Context, queue string, message *proto.NewMessage) (*Result, error) {
	size := protobuf.Size(message)
	p.mutex.Lock()
	defer p.mutex.Unlock()
	for p.unanswered > 0 && p.unanswered+size+messageBytes > unansweredBytes && !p.isClosed() {
		answered := p.answered
		p.mutex.Unlock()
		select {
		case <-answered:
		case <-ctx.Done():
		}
		p.mutex.Lock()
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
	}
	if p.isClosed() {
		return nil, errors.New("the client is closed")
	}
	p.unanswered += size + messageBytes
	box := p.outboxes[queue]
	if box == nil {
		box = &outbox{publisher: p, queue: queue, arrival: make(chan struct{}, 1), bytesMax: firstBatchBytes}
		p.outboxes[queue] = box
		go box.run()
	}
	result := &Result{done: make(chan struct{})}
	box.messages = append(box.messages, &outgoing{
		message: message, size: size, deadline: time.Now().Add(p.timeout), result: result,
	})
	select {
	case box.arrival <- struct{}{}:
	default:
	}
	return result, nil
}

// close waits until every message has succeeded or failed.
func (p *publisher) close() {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if !p.isClosed() {
		close(p.closing)
	}
	for p.unanswered > 0 {
		answered := p.answered
		p.mutex.Unlock()
		<-answered
		p.mutex.Lock()
	}
}

func (p *publisher) isClosed() bool {
	select {
	case <-p.closing:
		return true
	default:
		return false
	}
}

func (p *publisher) finish(message *outgoing, result outcome) {
	if result.err == nil {
		message.result.id = result.id
	} else if message.isUnknown && result.err.Reason != outcomeUnknown {
		message.result.err = unknown("an earlier attempt may have succeeded, and the retry failed: " + result.err.message)
	} else {
		message.result.err = result.err
	}
	close(message.result.done)
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.unanswered -= message.size + messageBytes
	close(p.answered)
	p.answered = make(chan struct{})
}

// outbox sends the messages of one queue over a stream of its own.
//
// Only one batch is in flight at a time. So the messages keep their order, also if some must be sent again. Those that
// arrive meanwhile go out together.
type outbox struct {
	publisher *publisher
	queue     string
	arrival   chan struct{}
	messages  []*outgoing // Guarded by the mutex of the publisher.
	stream    *stream
	bytesMax  int // Maximum size of a batch. A larger message is in a batch of its own.
	delays    delays
}

func (o *outbox) run() {
	for batch := o.take(); len(batch) > 0; batch = o.take() {
		o.finish(batch, o.send(batch))
	}
	if o.stream != nil {
		o.stream.cancel()
	}
}

// take waits for messages. If there are none for a while, it returns none, and the outbox is over.
func (o *outbox) take() []*outgoing {
	o.publisher.mutex.Lock()
	defer o.publisher.mutex.Unlock()
	idle := time.NewTimer(idleTime)
	defer idle.Stop()
	for isOver := false; len(o.messages) == 0; {
		if isOver {
			delete(o.publisher.outboxes, o.queue)
			return nil
		}
		o.publisher.mutex.Unlock()
		select {
		case <-o.arrival:
		case <-idle.C:
			isOver = true
		case <-o.publisher.closing:
			isOver = true
		}
		o.publisher.mutex.Lock()
	}
	count, size := 0, 0
	for count < len(o.messages) && count < batchMessages {
		size += o.messages[count].size
		if count > 0 && size > o.bytesMax {
			break
		}
		count++
	}
	batch := o.messages[:count:count]
	o.messages = o.messages[count:]
	return batch
}

// send returns the outcome of each message.
func (o *outbox) send(batch []*outgoing) []outcome {
	if o.stream == nil {
		opened, err := o.publisher.nodes.publish()
		if err != nil {
			return same(batch, err)
		}
		o.stream = opened
		if o.bytesMax = batchBytes; o.bytesMax > opened.messageBytesMax {
			o.bytesMax = opened.messageBytesMax
		}
	}
	if batch[0].size > o.stream.messageBytesMax {
		// The broker could not read it, and would end the stream.
		return same(batch, &Error{
			Code:   codes.InvalidArgument,
			Reason: "INVALID_ARGUMENT",
			message: fmt.Sprintf("expected a message of at most %d bytes with its headers, but got %d (server.max_message_bytes)",
				o.stream.messageBytesMax, batch[0].size),
		})
	}
	request := &proto.PublishRequest{Queue: o.queue}
	for _, each := range batch {
		request.Messages = append(request.Messages, each.message)
	}
	response := &proto.PublishResponse{}
	o.stream.call.SendMsg(request) // If this fails, receive returns the reason.
	if err := o.stream.receive(response); err != nil {
		o.leave()
		if err.isRejected() || err.Reason != "" && err.Retryable() {
			return same(batch, err)
		}
		return same(batch, unknown(err.message))
	}
	if response.Failure != nil {
		return same(batch, errorOfFailure(response.Failure))
	}
	outcomes := make([]outcome, len(batch))
	for i, each := range response.Results {
		if failure := each.GetFailure(); failure != nil {
			outcomes[i].err = errorOfFailure(failure)
		} else {
			outcomes[i].id = each.GetMessageId()
		}
	}
	return outcomes
}

func same(batch []*outgoing, err *Error) []outcome {
	outcomes := make([]outcome, len(batch))
	for i := range outcomes {
		outcomes[i].err = err
	}
	return outcomes
}

func (o *outbox) leave() {
	o.stream.cancel()
	o.publisher.nodes.leave(o.stream)
	o.stream = nil
}

// finish completes the messages that need not be sent again. If there are others, it waits before the next attempt.
func (o *outbox) finish(batch []*outgoing, outcomes []outcome) {
	var again, overdue []*outgoing
	var last *Error
	for i, each := range batch {
		if err := outcomes[i].err; err != nil && each.mayRepeat(err) {
			again = append(again, each)
			last = err
		} else {
			o.publisher.finish(each, outcomes[i])
		}
	}
	if last == nil {
		return
	}
	now := time.Now()
	o.publisher.mutex.Lock()
	o.messages = append(again, o.messages...)
	for len(o.messages) > 0 && !o.messages[0].deadline.After(now) {
		overdue = append(overdue, o.messages[0])
		o.messages = o.messages[1:]
	}
	o.publisher.mutex.Unlock()
	tooLate := &Error{
		Code:    codes.DeadlineExceeded,
		message: fmt.Sprintf("not accepted within %s: %s", o.publisher.timeout, last.message),
	}
	for _, each := range overdue {
		o.publisher.finish(each, outcome{err: tooLate})
	}
	if o.stream != nil && (last.Reason == "NOT_LEADER" || last.Reason == "DRAINING") {
		o.leave()
	}
	if last.RetryAfter > 0 {
		time.Sleep(last.RetryAfter)
	} else {
		time.Sleep(o.delays.next())
	}
}
