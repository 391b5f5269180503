package vez

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	protobuf "google.golang.org/protobuf/proto"

	proto "example.com/vez/vezpb"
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

	// The broker remembers a retry key for at most this time.
	retryWindowMax = time.Hour

	// If the broker keeps rejecting a message for this time, the client logs why.
	stallTime = time.Second
)

// firstAttempt is the request in which a message was first sent.
type firstAttempt struct {
	key string

	// When the retry key expires, by the wall clock, which also advances while the machine is suspended.
	end time.Time
}

// Result is the outcome of a message, which may not be known yet.
type Result struct {
	publisher *publisher
	queue     string
	size      int
	created   time.Time
	backlog   *backlog // Nil unless the message is a member of a batch of jobs.
	done      chan struct{}

	// All fields below are guarded by the mutex of the publisher, until done is closed.
	message   *proto.NewMessage // nil when it is done
	timeout   *time.Timer
	waiters   int
	isSent    bool // Whether the current attempt may have reached the broker.
	isUnknown bool // Whether an earlier attempt may have been accepted.
	first     *firstAttempt
	position  uint32 // Its index in the first attempt.
	published Published
	err       error
}

// Get waits until the message is durable or has failed. If ctx ends first, Get returns its error, and the client keeps
// trying to publish the message.
func (r *Result) Get(ctx context.Context) (Published, error) {
	r.addWaiters(1)
	defer r.addWaiters(-1)
	select {
	case <-r.done:
	case <-ctx.Done():
		if !isClosed(r.done) {
			return Published{}, ctx.Err()
		}
	}
	return r.published, r.err
}

func (r *Result) addWaiters(count int) {
	r.publisher.mutex.Lock()
	defer r.publisher.mutex.Unlock()
	r.waiters += count
}

// mayRepeat returns whether sending the message again may help, and creates no duplicate.
func (r *Result) mayRepeat(err *Error) bool {
	if err.Reason == outcomeUnknown {
		r.isUnknown = true
		return r.first != nil || r.message.IdempotencyKey != ""
	}
	return err.Retryable()
}

// outcome is the answer to one attempt.
type outcome struct {
	published Published
	err       *Error
}

// publisher sends messages to any number of queues.
type publisher struct {
	nodes        *nodes
	timeout      time.Duration
	isIdempotent bool
	closing      chan struct{}
	failures     failureLog

	mutex      sync.Mutex
	outboxes   map[string]*outbox
	unanswered int           // bytes
	ofMembers  int           // The part of unanswered that batches of jobs limit themselves.
	answered   chan struct{} // Closed with the next answer.
}

func newPublisher(nodes *nodes, options Options) *publisher {
	return &publisher{
		nodes:        nodes,
		timeout:      options.Timeout,
		isIdempotent: !options.DisableIdempotency,
		closing:      make(chan struct{}),
		failures:     failureLog{logger: options.Logger},
		outboxes:     map[string]*outbox{},
		answered:     make(chan struct{}),
	}
}

// send adds a message to the outbox of its queue. A failure is logged unless the message is awaited.
func (p *publisher) send(
	ctx context.Context, queue string, message *proto.NewMessage, isAwaited bool, backlog *backlog,
) (*Result, error) {
	start := time.Now()
	result := &Result{
		publisher: p, queue: queue, size: protobuf.Size(message), created: start, done: make(chan struct{}), message: message,
		backlog: backlog,
	}
	if isAwaited {
		result.waiters = 1
	}
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if err := p.awaitRoom(ctx, result.size+messageBytes, start); err != nil {
		return nil, err
	}
	p.unanswered += result.size + messageBytes
	if backlog != nil {
		p.ofMembers += result.size + messageBytes
	}
	box := p.outboxes[queue]
	if box == nil {
		box = &outbox{publisher: p, queue: queue, arrival: make(chan struct{}, 1), bytesMax: firstBatchBytes}
		p.outboxes[queue] = box
		go box.run()
	}
	box.messages = append(box.messages, result)
	result.timeout = time.AfterFunc(p.timeout-time.Since(start), func() { p.expire(result) })
	box.wake()
	return result, nil
}

// expire gives a message up at its timeout. The timeout of a member restarts whenever an earlier member is accepted.
func (p *publisher) expire(result *Result) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if result.message != nil && result.backlog != nil && time.Since(result.backlog.acceptedAt) < p.timeout {
		result.timeout.Reset(p.timeout - time.Since(result.backlog.acceptedAt))
	} else {
		p.giveUp(result, context.DeadlineExceeded)
	}
}

// awaitRoom waits until there is room for more unanswered bytes, and releases the mutex meanwhile. Other messages make room
// at their timeouts at the latest.
func (p *publisher) awaitRoom(ctx context.Context, bytes int, start time.Time) error {
	for {
		switch {
		case isClosed(p.closing):
			return ErrClosed
		case ctx.Err() != nil:
			return ctx.Err()
		case p.unanswered == p.ofMembers || p.unanswered-p.ofMembers+bytes <= unansweredBytes:
			return nil
		case time.Since(start) >= p.timeout:
			return &Error{Code: codes.DeadlineExceeded, message: "not accepted in time: too many messages are awaiting confirmation"}
		}
		answered := p.answered
		p.mutex.Unlock()
		select {
		case <-answered:
		case <-ctx.Done():
		}
		p.mutex.Lock()
	}
}

// await waits for the outcome of a message, and gives the message up if the context ends first.
func (p *publisher) await(ctx context.Context, result *Result) (Published, error) {
	select {
	case <-result.done:
	case <-ctx.Done():
		p.mutex.Lock()
		defer p.mutex.Unlock()
		p.giveUp(result, ctx.Err())
	}
	return result.published, result.err
}

// giveUp fails a message because a context or its timeout has ended, unless it is done. The caller holds the mutex.
func (p *publisher) giveUp(result *Result, cause error) {
	if result.message == nil {
		return
	}
	why := "the broker is not responding"
	if last := p.outboxes[result.queue].lastFailure; last != nil {
		why = last.message
	}
	err := &Error{Code: status.FromContextError(cause).Code(), message: "not accepted in time: " + why}
	if result.backlog != nil && result.backlog.failure != nil {
		*err = *result.backlog.failure
	} else if result.isSent || result.isUnknown {
		err = unknown("no response in time: " + why)
	}
	err.cause = cause
	p.finish(result, outcome{err: err})
}

// finish completes a message. The caller holds the mutex.
func (p *publisher) finish(result *Result, last outcome) {
	if last.err == nil {
		result.published = last.published
		result.published.Queue, result.published.Tenant = result.queue, result.message.Tenant
		if result.backlog != nil {
			result.backlog.accepted()
		}
	} else if result.isUnknown && last.err.Reason != outcomeUnknown {
		result.err = unknown("an earlier attempt may have succeeded, and the retry failed: " + last.err.message)
	} else {
		result.err = last.err
	}
	if result.err != nil && result.waiters == 0 {
		p.failures.add(result.queue, result.err)
	}
	result.message = nil
	result.timeout.Stop()
	close(result.done)
	p.unanswered -= result.size + messageBytes
	if result.backlog != nil {
		p.ofMembers -= result.size + messageBytes
	}
	close(p.answered)
	p.answered = make(chan struct{})
}

// close waits until every message has succeeded or failed.
func (p *publisher) close() {
	defer p.failures.flush()
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if !isClosed(p.closing) {
		close(p.closing)
	}
	for p.unanswered > 0 {
		answered := p.answered
		p.mutex.Unlock()
		<-answered
		p.mutex.Lock()
	}
}

// outbox sends the messages of one queue over a dedicated stream.
//
// Only one request is in flight at a time, which preserves order even across retries. Messages that
// arrive in the meantime are sent together in the next request.
type outbox struct {
	publisher *publisher
	queue     string
	arrival   chan struct{}
	stream    *stream
	bytesMax  int // Maximum size of a batch. A larger message is in a batch of its own.
	delays    delays

	// Guarded by the mutex of the publisher.
	messages    []*Result // May contain some that were given up.
	lastFailure *Error    // Why messages of the last batch are sent again.
}

func (o *outbox) run() {
	for batch := o.take(); len(batch) > 0; batch = o.take() {
		if failure := o.finish(batch, o.send(batch)); failure != nil {
			o.pause(failure, batch[0].created)
		}
	}
	if o.stream != nil {
		o.stream.cancel()
	}
}

func (o *outbox) wake() {
	select {
	case o.arrival <- struct{}{}:
	default:
	}
}

// take waits for messages. If there are none for a while, it returns none, and the outbox is over.
func (o *outbox) take() []*Result {
	o.publisher.mutex.Lock()
	defer o.publisher.mutex.Unlock()
	idle := time.NewTimer(idleTime)
	defer idle.Stop()
	for isOver := false; ; {
		if batch := o.nextBatch(); len(batch) > 0 {
			return batch
		}
		closing := o.publisher.closing
		if len(o.messages) > 0 { // Members wait for room in a backlog.
			closing = nil
		} else if isOver {
			delete(o.publisher.outboxes, o.queue)
			return nil
		}
		o.publisher.mutex.Unlock()
		select {
		case <-o.arrival:
		case <-idle.C:
			isOver = true
		case <-closing:
			isOver = true
		}
		o.publisher.mutex.Lock()
	}
}

func (o *outbox) nextBatch() (batch []*Result) {
	var held []*Result
	now := time.Now()
	for size := 0; len(o.messages) > 0 && len(batch) < batchMessages; o.messages = o.messages[1:] {
		if next := o.messages[0]; next.message != nil && next.backlog != nil && now.Before(next.backlog.retryAt) {
			held = append(held, next)
		} else if next.message != nil {
			// A request has only one retry key.
			if size += next.size; len(batch) > 0 && (size > o.bytesMax || next.first != batch[0].first) {
				break
			}
			batch = append(batch, next)
		}
	}
	if held != nil {
		o.messages = append(held, o.messages...)
	}
	return batch
}

// send returns the outcome of each message that has not been given up.
func (o *outbox) send(batch []*Result) map[*Result]outcome {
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
		return same(batch, invalid(
			"the message must be at most %d bytes including headers, but is %d (server.max_message_bytes)",
			o.stream.messageBytesMax, batch[0].size))
	}
	if o.isTooLate(batch) {
		return same(batch, &Error{Code: codes.DeadlineExceeded, message: "too late for a safe retry"})
	}
	request, sent := o.request(batch)
	if len(sent) == 0 {
		return nil
	}
	// By then, all its messages have timed out. A node that is still silent is replaced by another.
	o.stream.timer.Reset(min(o.publisher.timeout, tenYears) + openTime)
	defer o.stream.timer.Stop()
	// SendMsg fails without writing if the stream has already ended, for example because an idle connection was reset.
	isWritten := o.stream.call.SendMsg(request) == nil
	response := &proto.PublishResponse{}
	if err := o.stream.receive(response); err != nil {
		o.leave()
		if err.isRejected() || err.Reason != "" && err.Retryable() {
			return same(sent, err)
		} else if !isWritten {
			return same(sent, &Error{Code: codes.Unavailable, message: err.message})
		}
		return same(sent, unknown(err.message))
	}
	if response.Failure != nil {
		return same(sent, errorOfFailure(response.Failure))
	}
	isInvalid := func(result *proto.PublishResult) bool {
		return (result.GetMessageId() == "" || !isKnown(result.GetStatus())) && result.GetFailure() == nil
	}
	if len(response.Results) != len(sent) || slices.ContainsFunc(response.Results, isInvalid) {
		o.leave()
		return same(sent, unknown(invalidResponse("missing or unknown results").message))
	}
	outcomes := make(map[*Result]outcome, len(sent))
	for i, each := range response.Results {
		if failure := each.GetFailure(); failure != nil {
			outcomes[sent[i]] = outcome{err: errorOfFailure(failure)}
		} else {
			status := PublishStatus(strings.ToLower(strings.TrimPrefix(each.Status.String(), "PUBLISH_STATUS_")))
			outcomes[sent[i]] = outcome{published: Published{each.GetMessageId(), status, Key{UniqueKey: each.UniqueKey}}}
		}
	}
	return outcomes
}

// request marks the messages as sent, except those that were given up while the stream was opened.
func (o *outbox) request(batch []*Result) (request *proto.PublishRequest, sent []*Result) {
	o.publisher.mutex.Lock()
	defer o.publisher.mutex.Unlock()
	request = &proto.PublishRequest{Queue: o.queue}
	for _, each := range batch {
		if each.message != nil {
			each.isSent = true
			request.Messages = append(request.Messages, each.message)
			sent = append(sent, each)
		}
	}
	if o.publisher.isIdempotent && len(sent) > 0 {
		request.Retry = identify(sent, min(o.publisher.timeout, retryWindowMax))
	}
	return request, sent
}

// identify returns the retry key of a batch, and gives new messages their first attempt.
func identify(batch []*Result, window time.Duration) *proto.RetryKey {
	retry := &proto.RetryKey{WindowMs: uint64((window + time.Millisecond - 1).Milliseconds())}
	if batch[0].first == nil {
		first := &firstAttempt{key: randomText(), end: time.Now().Round(0).Add(window)}
		for i, each := range batch {
			each.first, each.position = first, uint32(i)
		}
	} else {
		for _, each := range batch {
			retry.Positions = append(retry.Positions, each.position)
		}
	}
	retry.Key = batch[0].first.key
	return retry
}

// isTooLate returns whether a batch could create duplicates, because the broker may have forgotten its retry key.
func (o *outbox) isTooLate(batch []*Result) bool {
	o.publisher.mutex.Lock()
	defer o.publisher.mutex.Unlock()
	for _, each := range batch {
		if each.isUnknown && each.first != nil && time.Now().After(each.first.end) {
			return true
		}
	}
	return false
}

func same(batch []*Result, err *Error) map[*Result]outcome {
	outcomes := make(map[*Result]outcome, len(batch))
	for _, each := range batch {
		outcomes[each] = outcome{err: err}
	}
	return outcomes
}

func (o *outbox) leave() {
	o.stream.cancel()
	o.publisher.nodes.leave(o.stream)
	o.stream = nil
}

// finish completes the messages that need not be sent again. If there are others, it returns why.
func (o *outbox) finish(batch []*Result, outcomes map[*Result]outcome) *Error {
	o.publisher.mutex.Lock()
	defer o.publisher.mutex.Unlock()
	var again []*Result
	o.lastFailure = nil
	now := time.Now()
	for _, each := range batch {
		if each.message == nil {
			continue // It was given up.
		}
		each.isSent = false
		if err := outcomes[each].err; err != nil && each.mayRepeat(err) {
			again = append(again, each)
			o.lastFailure = err
		} else if err != nil && err.Reason == "TENANT_BACKLOG_FULL" && each.backlog != nil {
			again = append(again, each)
			o.hold(each, err, now)
		} else {
			o.publisher.finish(each, outcomes[each])
		}
	}
	if len(again) > 0 {
		o.messages = append(again, o.messages...)
	}
	return o.lastFailure
}

// pause waits before the next attempt of a batch, whose oldest message has been waiting since the given time.
func (o *outbox) pause(failure *Error, since time.Time) {
	if o.stream != nil && (failure.Reason == "NOT_LEADER" || failure.Reason == "DRAINING" ||
		failure.Reason == "WRONG_GROUP") {
		o.leave()
	}
	delay := min(o.publisher.nodes.delayAfter(failure, &o.delays), o.publisher.timeout)
	if failure.Reason != "" && time.Since(since)+delay >= stallTime {
		o.publisher.failures.stalled(o.queue, failure)
	}
	time.Sleep(delay)
}
