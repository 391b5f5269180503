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

// mayFollow returns whether a request can have the message after another one. It has one retry key and ascending positions,
// but batches of jobs that shared a key can resume in any order.
func (r *Result) mayFollow(previous *Result) bool {
	return r.first == previous.first && (r.first == nil || r.position > previous.position)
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
	senders    map[string]*queueSender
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
		senders:      map[string]*queueSender{},
		answered:     make(chan struct{}),
	}
}

// send adds a message to the sender of its queue. A failure is logged unless the message is awaited.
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
	sender := p.senders[queue]
	if sender == nil {
		sender = &queueSender{publisher: p, queue: queue, arrival: make(chan struct{}, 1), bytesMax: firstBatchBytes}
		p.senders[queue] = sender
		go sender.run()
	}
	sender.messages = append(sender.messages, result)
	result.timeout = time.AfterFunc(p.timeout-time.Since(start), func() { p.expire(result) })
	sender.wake()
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
	if last := p.senders[result.queue].lastFailure; last != nil {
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

// queueSender sends the messages of one queue over a dedicated stream.
//
// Only one request is in flight at a time, which preserves order even across retries. Messages that
// arrive in the meantime are sent together in the next request.
type queueSender struct {
	publisher *publisher
	queue     string
	arrival   chan struct{}
	stream    *stream
	bytesMax  int // Maximum size of a batch. A larger message is in a batch of its own.
	backoff   backoff

	// Guarded by the mutex of the publisher.
	messages    []*Result // May contain some that were given up.
	lastFailure *Error    // Why messages of the last batch are sent again.
}

func (s *queueSender) run() {
	for batch := s.take(); len(batch) > 0; batch = s.take() {
		if failure := s.finish(batch, s.send(batch)); failure != nil {
			s.pause(failure, batch[0].created)
		}
	}
	if s.stream != nil {
		s.stream.cancel()
	}
}

func (s *queueSender) wake() {
	select {
	case s.arrival <- struct{}{}:
	default:
	}
}

// take waits for messages. If there are none for a while, it returns none, and the sender is over.
func (s *queueSender) take() []*Result {
	s.publisher.mutex.Lock()
	defer s.publisher.mutex.Unlock()
	idle := time.NewTimer(idleTime)
	defer idle.Stop()
	for isOver := false; ; {
		if batch := s.nextBatch(); len(batch) > 0 {
			return batch
		}
		closing := s.publisher.closing
		if len(s.messages) > 0 { // Members wait for room in a backlog.
			closing = nil
		} else if isOver {
			delete(s.publisher.senders, s.queue)
			return nil
		}
		s.publisher.mutex.Unlock()
		select {
		case <-s.arrival:
		case <-idle.C:
			isOver = true
		case <-closing:
			isOver = true
		}
		s.publisher.mutex.Lock()
	}
}

func (s *queueSender) nextBatch() (batch []*Result) {
	var held []*Result
	now := time.Now()
	for size := 0; len(s.messages) > 0 && len(batch) < batchMessages; s.messages = s.messages[1:] {
		if next := s.messages[0]; next.message != nil && next.backlog != nil && now.Before(next.backlog.retryAt) {
			held = append(held, next)
		} else if next.message != nil {
			if size += next.size; len(batch) > 0 && (size > s.bytesMax || !next.mayFollow(batch[len(batch)-1])) {
				break
			}
			batch = append(batch, next)
		}
	}
	if held != nil {
		s.messages = append(held, s.messages...)
	}
	return batch
}

// send returns the outcome of each message that has not been given up.
func (s *queueSender) send(batch []*Result) map[*Result]outcome {
	if s.stream == nil {
		opened, err := s.publisher.nodes.publish()
		if err != nil {
			return failAll(batch, err)
		}
		s.stream = opened
		if s.bytesMax = batchBytes; s.bytesMax > opened.messageBytesMax {
			s.bytesMax = opened.messageBytesMax
		}
	}
	if batch[0].size > s.stream.messageBytesMax {
		// The broker could not read it, and would end the stream.
		return failAll(batch, invalid(
			"the message must be at most %d bytes including headers, but is %d (server.max_message_bytes)",
			s.stream.messageBytesMax, batch[0].size))
	}
	if s.isTooLate(batch) {
		return failAll(batch, &Error{Code: codes.DeadlineExceeded, message: "too late for a safe retry"})
	}
	request, sent := s.request(batch)
	if len(sent) == 0 {
		return nil
	}
	// By then, all its messages have timed out. A node that is still silent is replaced by another.
	s.stream.timer.Reset(min(s.publisher.timeout, tenYears) + openTime)
	defer s.stream.timer.Stop()
	// SendMsg fails without writing if the stream has already ended, for example because an idle connection was reset.
	isWritten := s.stream.call.SendMsg(request) == nil
	response := &proto.PublishResponse{}
	if err := s.stream.receive(response); err != nil {
		s.failOver()
		if err.isFatal() || err.Reason != "" && err.Retryable() {
			return failAll(sent, err)
		} else if !isWritten {
			return failAll(sent, &Error{Code: codes.Unavailable, message: err.message})
		}
		return failAll(sent, unknown(err.message))
	}
	if response.Failure != nil {
		return failAll(sent, errorOfFailure(response.Failure))
	}
	isInvalid := func(result *proto.PublishResult) bool {
		return (result.GetMessageId() == "" || !isKnown(result.GetStatus())) && result.GetFailure() == nil
	}
	if len(response.Results) != len(sent) || slices.ContainsFunc(response.Results, isInvalid) {
		s.failOver()
		return failAll(sent, unknown(invalidResponse("missing or unknown results").message))
	}
	outcomes := make(map[*Result]outcome, len(sent))
	for i, each := range response.Results {
		if failure := each.GetFailure(); failure != nil {
			outcomes[sent[i]] = outcome{err: errorOfFailure(failure)}
		} else {
			status := PublishStatus(strings.ToLower(strings.TrimPrefix(each.Status.String(), "PUBLISH_STATUS_")))
			outcomes[sent[i]] = outcome{published: Published{each.GetMessageId(), status, Key{UniqueKey: each.UniqueKey}, each.HasHandle}}
		}
	}
	return outcomes
}

// request marks the messages as sent, except those that were given up while the stream was opened.
func (s *queueSender) request(batch []*Result) (request *proto.PublishRequest, sent []*Result) {
	s.publisher.mutex.Lock()
	defer s.publisher.mutex.Unlock()
	request = &proto.PublishRequest{Queue: s.queue}
	for _, each := range batch {
		if each.message != nil {
			each.isSent = true
			request.Messages = append(request.Messages, each.message)
			sent = append(sent, each)
		}
	}
	if s.publisher.isIdempotent && len(sent) > 0 {
		request.Retry = retryKey(sent, min(s.publisher.timeout, retryWindowMax))
	}
	return request, sent
}

// retryKey returns the retry key of a batch, and gives new messages their first attempt.
func retryKey(batch []*Result, window time.Duration) *proto.RetryKey {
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
func (s *queueSender) isTooLate(batch []*Result) bool {
	s.publisher.mutex.Lock()
	defer s.publisher.mutex.Unlock()
	for _, each := range batch {
		if each.isUnknown && each.first != nil && time.Now().After(each.first.end) {
			return true
		}
	}
	return false
}

func failAll(batch []*Result, err *Error) map[*Result]outcome {
	outcomes := make(map[*Result]outcome, len(batch))
	for _, each := range batch {
		outcomes[each] = outcome{err: err}
	}
	return outcomes
}

func (s *queueSender) failOver() {
	s.stream.cancel()
	s.publisher.nodes.failOver(s.stream)
	s.stream = nil
}

// finish completes the messages that need not be sent again. If there are others, it returns why.
func (s *queueSender) finish(batch []*Result, outcomes map[*Result]outcome) *Error {
	s.publisher.mutex.Lock()
	defer s.publisher.mutex.Unlock()
	var again []*Result
	s.lastFailure = nil
	now := time.Now()
	for _, each := range batch {
		if each.message == nil {
			continue // It was given up.
		}
		each.isSent = false
		if err := outcomes[each].err; err != nil && each.mayRepeat(err) {
			again = append(again, each)
			s.lastFailure = err
		} else if err != nil && err.Reason == "TENANT_BACKLOG_FULL" && each.backlog != nil {
			again = append(again, each)
			s.hold(each, err, now)
		} else {
			s.publisher.finish(each, outcomes[each])
		}
	}
	if len(again) > 0 {
		s.messages = append(again, s.messages...)
	}
	return s.lastFailure
}

// pause waits before the next attempt of a batch, whose oldest message has been waiting since the given time.
func (s *queueSender) pause(failure *Error, since time.Time) {
	if s.stream != nil && (failure.Reason == "NOT_LEADER" || failure.Reason == "DRAINING" ||
		failure.Reason == "WRONG_GROUP") {
		s.failOver()
	}
	delay := min(s.publisher.nodes.delayAfter(failure, &s.backoff), s.publisher.timeout)
	if failure.Reason != "" && time.Since(since)+delay >= stallTime {
		s.publisher.failures.stalled(s.queue, failure)
	}
	time.Sleep(delay)
}
