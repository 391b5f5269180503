package vez

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	protobuf "google.golang.org/protobuf/proto"

	"example.com/vez/internal/drain"
	proto "example.com/vez/vezpb"
)

const (
	// How often a consumer looks for leases to extend.
	lookTime = 200 * time.Millisecond

	// How long a consumer that stops waits for the last answers of the broker.
	endTime = 5 * time.Second

	// How long a handler has to stop before its message is settled without it.
	graceTime = 5 * time.Second

	// More messages than this are rarely late at the same time.
	ackedMax = 1_000

	// A consumer takes no more jobs while this many more settlements than it has handlers are unconfirmed.
	unconfirmedMax = 1_000

	// A stream is replaced if the broker confirms nothing within the client's timeout, but never sooner than this.
	stalledTimeMin = 5 * time.Second

	concurrencyMax = 100_000

	clientVersion = "vez-go/1.0.0-rc.1"

	// A request is full with this many bytes of settlements. With one more, it is still small enough for any broker.
	// A larger ack is sent alone.
	requestBytes = 12 * 1024
)

// Consume calls a handler for each message of a queue until the context ends. Then it waits for the running handlers, and
// returns nil. It returns an [Error] if the broker rejects the subscription, for example because the API key was revoked. If
// the queue does not exist, it logs a warning and waits for it.
//
// If the handler returns nil, the message is acked. If it returns an error, panics or calls runtime.Goexit, this is a
// failed attempt: the broker delivers the message again later, and after 20 attempts moves it to the dead-letter queue
// QUEUE.dlq. A [Verdict] changes this. A message stays leased as long as its handler runs.
//
// The concurrency is the number of handlers that run in parallel, 1 to 100,000. While jobs are short, the consumer also
// prefetches about 10 ms of work.
//
// The context of a handler does not end with ctx, so that the handler can finish. It ends for the reasons that [StopReason]
// lists, one of which is Options.ShutdownTimeout.
func (c *Client) Consume(ctx context.Context, queue string, concurrency int, handler Handler) error {
	if concurrency < 1 || concurrency > concurrencyMax {
		return invalid("concurrency must be from 1 to %d, but is %d", concurrencyMax, concurrency)
	}
	queues, err := Route(handler).types()
	if err := firstError(err, checkText("queue", queue)); err != nil {
		return err
	}
	routing := &routing{firstSeen: map[string]time.Time{}}
	routing.warn = func(text string) { c.options.Logger.Warn("Queue " + queue + ": " + text) }
	for name, home := range queues {
		if name != "" && queue != home && queue != home+".dlq" { // Not an error, because any queue can receive dead letters.
			routing.warnOnce("job type %s belongs to queue %s, so its jobs arrive here only as dead letters. Check the queue's name", name, home)
		}
	}
	consumer := &consumer{
		client:      c,
		queue:       queue,
		concurrency: concurrency,
		handler:     handler,
		routing:     routing,
		stop:        ctx.Done(),
		prefetches:  ctx.Value(drain.Key{}) == nil,
		running:     map[string]*task{},
		acked:       map[string]*proto.Done{},
		bytesMax:    firstBatchBytes,
	}
	consumer.news = sync.NewCond(&consumer.mutex)
	ended := make(chan struct{})
	defer close(ended)
	go consumer.look(ended)
	err = consumer.consume()
	consumer.end(err)
	return err
}

// settlement is an ack, nack, release or extension that the broker has not answered.
type settlement struct {
	task        *task
	lease       *proto.Delivery // The one that it names.
	isExtension bool
	sentMs      int64 // By the wall clock.
}

// consumer gives the broker credit for the free handlers and, while jobs are short, for the messages that prefetch asks for.
// These become jobs only with a request, which reports their start and settles the jobs before them.
type consumer struct {
	client      *Client
	queue       string
	concurrency int
	handler     Handler
	routing     *routing
	stop        <-chan struct{}
	prefetches  bool

	mutex      sync.Mutex
	news       *sync.Cond // for the next request
	stream     *stream
	prefetch   prefetch
	credit     int                    // Messages that the broker may still send over the stream.
	running    map[string]*task       // By message ID, until they are acked, or the broker confirms their nack or release.
	started    *task                  // The last one, until the broker knows.
	bytesMax   int                    // The broker's limit for a request.
	acked      map[string]*proto.Done // By message ID, if the ack is not confirmed, or came too late.
	settled    []*task                // To ack or nack with the next request.
	failed     []*task                // To ack or nack again soon.
	unanswered [][]settlement         // For each request.
	sentAt     []time.Time            // When each of these requests was sent.
	stalled    time.Duration          // Counted in timer ticks, so that a frozen process does not count.
	isStopping bool
	ignoring   int       // Handlers that still run although their messages are settled. They keep their slots.
	endAt      time.Time // When settlements that are not answered are given up; zero while handlers run.
}

func (c *consumer) warn(format string, values ...interface{}) {
	c.client.warn("Queue %s: %s", c.queue, fmt.Sprintf(format, values...))
}

// start runs the handler if the lease is known to be valid. Otherwise, the job waits for an extension.
func (c *consumer) start(task *task) {
	if task.mayStart() {
		go c.work(task, jobOf(task.lease, task, c.routing))
	} else {
		task.isWaiting, task.extendAt = true, time.Time{}
		task.confirmedAt = time.Now() // The broker gets one visibility timeout to answer.
	}
}

// resume starts a waiting job once its lease is confirmed, or releases its message if it cannot start.
func (c *consumer) resume(task *task) {
	if !task.isWaiting {
		return
	}
	if task.stopReason != "" || c.isStopping {
		if task.stopReason == StopLeaseLost {
			c.warn("skipped message %s because its lease could not be confirmed before the job started", task)
		}
		task.signal.end()
		task.isWaiting, task.isSettled, task.isLost = false, true, true
		task.report = report{isFailed: true, isReleased: true}
		c.settled = append(c.settled, task)
	} else if task.mayStart() {
		task.isWaiting, task.startedAt = false, time.Now()
		c.start(task)
	}
}

// work runs a job, and settles its message even after runtime.Goexit.
func (c *consumer) work(task *task, job *Job) {
	result, delivery := failed(errExited.Error()), job.delivery
	defer func() {
		recover() // Printing the reason of a panic has panicked.
		if done, err := task.effects.end(); err != nil && !result.isFailed {
			result.isFailed, result.failure = true, failed(task.effects.failure().Error()).failure
		} else if !result.isFailed {
			result.done = done
		}
		c.finish(task, delivery, result)
	}()
	ctx, cancel := task.signal.withTimeout(task.signal.ctx, durationOf(job.delivery.TimeoutMs))
	defer cancel()
	task.effects.warn = func(err error) { c.warn("the progress of message %s was not reported: %v", task, err) }
	result = reportOf(c.client.handle(ctx, job, c.client.options.Middleware, c.handler))
	var err error
	if result.used, err = copyUsed(job.Used); err != nil {
		c.warn("the usage of message %s was not reported: %v", task, err)
	}
}

// finish settles the message of a handler that has ended, unless the consumer has given the handler up.
func (c *consumer) finish(task *task, delivery *proto.Delivery, result report) {
	defer task.signal.end()
	if verdict := result.verdict; verdict != nil {
		if err := verdict.check(); err != nil {
			result.failure, result.verdict = err.Error(), nil
		} else if verdict.Duration > verdictTimeMax {
			c.warn("the verdict for message %s was shortened from %s to the maximum of 7 days", task, verdict.Duration)
		}
	}
	if result.isFailed {
		reason := task.signal.reason()
		if reason != "" && !result.isPostponed() {
			result.failure = fmt.Sprintf("stopped (%s): %s", reason, result.failure)
		}
		if reason != StopCancelled || !result.isCanceled {
			c.logFailure(task, delivery, result, "the handler failed for message "+task.String())
		}
	}
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if task.isGivenUp {
		c.ignoring--
		c.news.Broadcast()
	} else if c.running[task.id] == task { // Otherwise, the consumer has ended.
		reason := task.signal.reason()
		isLoggedLater := reason == StopCancelled && result.done.GetPublish() != nil // When the broker answers the ack.
		if reason != "" && !result.isFailed && !isLoggedLater {
			c.warn("the handler of message %s returned after the stop signal (%s), so the job counts as done. "+
				"To abort a job, return an error", task, reason)
		}
		c.settle(task, result)
		if !result.isFailed && c.prefetches {
			c.prefetch.succeeded(task.worked, time.Now())
		}
	}
}

// watch stops a handler whose time is up, and settles the message of one that ignores its stop signal.
func (c *consumer) watch(task *task) {
	task.checkTime()
	c.resume(task)
	if task.isSettled || task.stopReason == "" || task.isIgnoring || time.Since(task.stoppedAt) < graceTime {
		return
	}
	task.isIgnoring = true
	result := failed(fmt.Sprintf("stopped (%s): the handler ignored the stop signal", task.stopReason))
	c.logFailure(task, task.lease, result, fmt.Sprintf("the handler of message %s ignores the stop signal (%s) and may overlap "+
		"with the next delivery. Return when the context is done", task, task.stopReason))
	if task.stopReason != StopLeaseLost { // The broker accepts a late ack if nobody else has the job.
		task.isGivenUp = true
		c.ignoring++
		c.settle(task, result)
	}
}

func (c *consumer) settle(task *task, result report) {
	result.isReleased = result.isFailed && !result.isRejected && (task.stopReason == StopShutdown || task.stopReason == StopLeaseLost)
	task.report, task.isSettled, task.worked = result, true, time.Since(task.startedAt)
	task.owesProgress = task.isFailed && task.hasNewProgress()
	if task.done != nil {
		if size := protobuf.Size(task.ack()) + 64; size > c.bytesMax { // The broker would end the stream.
			c.reject(task, fmt.Sprintf("the total size must be at most %d bytes (server.max_message_bytes), but is %d", c.bytesMax, size))
			return
		}
	}
	if !task.isFailed {
		delete(c.running, task.id)
		if len(c.acked) > ackedMax+c.concurrency {
			c.acked = map[string]*proto.Done{} // If one of them comes again, its work is done again.
		}
		c.acked[task.id] = task.done
	}
	c.settled = append(c.settled, task)
	c.news.Broadcast()
}

// reject dead-letters a job whose ack cannot be applied, because a retry would repeat its work.
func (c *consumer) reject(task *task, why string) {
	result := failed("cannot publish the job's messages or store its result: " + why)
	delete(c.acked, task.id)
	if c.running[task.id] == nil {
		c.running[task.id] = task
	}
	result.used, result.isRejected = task.used, true
	c.logFailure(task, task.lease, result, "message "+task.String()+" failed")
	c.settle(task, result)
}

// end logs what the consumer leaves behind.
func (c *consumer) end(err error) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if err != nil {
		c.warn("the worker stopped and will take no more jobs: %v", err)
	}
	var abandoned, ids []string
	for id, task := range c.running {
		if !task.isSettled {
			abandoned = append(abandoned, id)
			delete(c.running, id)
			task.stop(StopLeaseLost)
		}
	}
	if len(abandoned) > 0 {
		c.warn("abandoned the running jobs %v, which will be delivered again when their leases expire", abandoned)
	}
	for _, task := range c.settled {
		if !task.isFailed {
			ids = append(ids, task.id)
		}
	}
	if len(ids) > 0 {
		c.warn("the broker did not confirm the acks of %v, so they may run again", ids)
	}
}

// sendAll sends the requests of a stream. What happens while one is sent goes out together with the next.
func (c *consumer) sendAll(stream *stream) {
	worker := &proto.WorkerInfo{Name: c.client.options.WorkerName, Concurrency: uint32(c.concurrency), Client: clientVersion}
	request := &proto.SubscribeRequest{Open: &proto.SubscribeOpen{Queue: c.queue, Worker: worker}}
	// If sending fails, the receiver gets the reason.
	for request != nil && stream.call.SendMsg(request) == nil {
		request = c.awaitRequest(stream)
	}
}

// awaitRequest returns the next request. If there will be none, it ends the stream and returns nil.
func (c *consumer) awaitRequest(stream *stream) *proto.SubscribeRequest {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	for c.stream == stream {
		if request := c.nextRequest(); request != nil {
			return request
		}
		if c.isStopping && len(c.running) == 0 && len(c.failed) == 0 && len(c.unanswered) == 0 {
			stream.call.CloseSend() // Messages that were not started return to the queue.
			return nil
		}
		c.news.Wait()
	}
	return nil
}

func (c *consumer) freeSlots() int {
	return c.concurrency - len(c.running) - c.ignoring
}

// usePrefetched gives prefetched messages to the free handlers, and releases the others if they would wait for long.
func (c *consumer) usePrefetched() {
	c.isStopping = c.isStopping || isClosed(c.stop) // If a handler has ended the context, no job starts after it.
	for len(c.prefetch.waiting) > 0 && c.freeSlots() > 0 && !c.isStopping {
		c.deliver(c.prefetch.take())
	}
	// Deliveries that are on their way would overtake the released messages.
	isQuiet := c.credit == 0 || len(c.unanswered) == 0
	if c.isStopping || isQuiet && c.prefetch.isStale() {
		c.releasePrefetched(nil)
	}
}

// releasePrefetched releases the prefetched messages with these lease IDs, or all for nil.
func (c *consumer) releasePrefetched(only map[string]bool) {
	for _, delivery := range c.prefetch.remove(only) {
		unwanted := report{isFailed: true, isReleased: true}
		c.settled = append(c.settled, &task{report: unwanted, id: delivery.Message.Id, lease: delivery, isSettled: true, isLost: true})
	}
}

// nextRequest returns what the broker must know now, as far as it fits, or nil if there is nothing.
func (c *consumer) nextRequest() *proto.SubscribeRequest {
	c.usePrefetched()
	now := time.Now()
	settle := &proto.SettleRequest{}
	var nacked, extended, acked, released []settlement
	size := 0
	extend := func(task *task) {
		extension := task.extension()
		settle.Extends = append(settle.Extends, extension)
		extended = append(extended, settlement{task, task.lease, true, now.UnixMilli()})
		size += protobuf.Size(extension)
	}
	for _, task := range c.running {
		if size < requestBytes && task.isExtensionDue(now) {
			extend(task)
		}
	}
	for ; size < requestBytes && len(c.settled) > 0; c.settled = c.settled[1:] {
		if next := c.settled[0]; next.owesProgress {
			extend(next)
			size = requestBytes // The nack follows with the next request.
			break
		} else if size > 0 && protobuf.Size(next.done) > requestBytes {
			size = requestBytes
			break
		}
		if task := c.settled[0]; task.isReleased {
			settle.Releases = append(settle.Releases, task.lease.LeaseId)
			released = append(released, settlement{task: task, lease: task.lease})
			size += len(task.lease.LeaseId)
		} else if task.isFailed {
			nack := task.nack()
			settle.Nacks = append(settle.Nacks, nack)
			nacked = append(nacked, settlement{task: task, lease: task.lease})
			size += protobuf.Size(nack)
		} else {
			ack := task.ack()
			settle.Done = append(settle.Done, ack)
			acked = append(acked, settlement{task: task, lease: task.lease})
			size += protobuf.Size(ack)
		}
	}
	request := &proto.SubscribeRequest{ClientTimeMs: uint64(now.UnixMilli())}
	// The broker answers in this order.
	if answers := append(append(append(nacked, extended...), acked...), released...); len(answers) > 0 {
		request.Settle = settle
		c.unanswered, c.sentAt = append(c.unanswered, answers), append(c.sentAt, now)
	}
	if c.started != nil {
		// If the process now crashes, only the messages that were started count as failed attempts.
		request.Started = c.started.lease.LeaseId
		c.started = nil
	}
	// Credit comes last, or the broker could deliver messages that later requests settle.
	free := c.freeSlots() + c.prefetch.wanted(now) - len(c.prefetch.waiting) - c.credit
	if free > 0 && !c.isStopping && size < requestBytes && c.unconfirmed() < unconfirmedMax+2*c.concurrency {
		request.Credit = uint64(free)
		c.credit += free
	}
	if request.Settle == nil && request.Started == nil && request.Credit == 0 {
		return nil
	}
	return request
}

// unconfirmed returns the number of settlements that the broker has not confirmed.
func (c *consumer) unconfirmed() int {
	count := len(c.settled) + len(c.failed)
	for _, request := range c.unanswered {
		count += len(request)
	}
	return count
}

// check returns an error if a response breaks the protocol.
func (c *consumer) check(response *proto.SubscribeResponse) *Error {
	isUnknown := func(status proto.SettleStatus) bool {
		return proto.SettleStatus_name[int32(status)] == "" || status == 0
	}
	for i, settled := range response.Settled {
		if i >= len(c.unanswered) ||
			settled.Failure == nil && (len(settled.Results) < len(c.unanswered[i]) || slices.ContainsFunc(settled.Results, isUnknown)) {
			return invalidResponse("results that do not match the settlements")
		}
	}
	if len(response.Deliveries) > c.credit {
		return invalidResponse("more deliveries than requested")
	}
	for _, delivery := range response.Deliveries {
		if len(delivery.LeaseId) == 0 || delivery.Message.GetId() == "" {
			return invalidResponse("an incomplete delivery")
		}
	}
	return nil
}

func (c *consumer) reconnect(why string) {
	c.warn("reconnecting because %s", why)
	if c.stalled = 0; c.stream != nil {
		c.stream.cancel()
	}
}

// receive handles a response. If it is invalid, receive ends the stream and returns why.
func (c *consumer) receive(response *proto.SubscribeResponse) *Error {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if err := c.check(response); err != nil {
		c.reconnect(err.message)
		return err
	}
	failedBefore, hasPaused := len(c.failed), false
	isAhead := len(c.prefetch.waiting) > c.freeSlots()
	for _, settled := range response.Settled {
		for i, sent := range c.unanswered[0] {
			hasPaused = hasPaused || sent.task.verdict != nil && sent.task.verdict.Kind == KindPause
			c.answered(sent, i, settled)
		}
		c.prefetch.answered(time.Since(c.sentAt[0]))
		c.unanswered, c.sentAt = c.unanswered[1:], c.sentAt[1:]
	}
	if len(response.Settled) > 0 && len(c.failed) == failedBefore {
		c.stalled = 0
	}
	if hasPaused && isAhead {
		c.releasePrefetched(nil) // The pause may apply to them.
	}
	for _, delivery := range response.Deliveries {
		c.credit--
		before := c.running[delivery.Message.Id]
		if _, isAcked := c.acked[delivery.Message.Id]; isAcked || before != nil && !before.isSettled {
			c.deliver(delivery) // It needs no handler.
		} else {
			c.prefetch.add(delivery)
		}
	}
	if len(response.Stopped) > 0 {
		c.stopJobs(response.Stopped)
	}
	c.news.Broadcast()
	return nil
}

// stopJobs signals the jobs with these leases, and releases those that have not started.
func (c *consumer) stopJobs(leaseIDs [][]byte) {
	isStopped := map[string]bool{}
	for _, id := range leaseIDs {
		isStopped[string(id)] = true
	}
	c.releasePrefetched(isStopped)
	for _, task := range c.running {
		if isStopped[string(task.lease.LeaseId)] {
			task.stop(StopCancelled)
			c.resume(task)
		}
	}
}

func (c *consumer) deliver(delivery *proto.Delivery) {
	id := delivery.Message.Id
	before := c.running[id]
	if done, isAcked := c.acked[id]; isAcked { // The work was done, but outlasted its lease.
		c.settle(newTask(delivery), report{done: done})
	} else if before != nil && !before.isSettled {
		before.continueUnder(delivery)
		c.started = before
		if before.isWaiting { // The job describes the earlier attempt.
			before.stop(StopLeaseLost)
			c.resume(before)
		}
	} else {
		task := newTask(delivery)
		c.running[id] = task
		c.started = task
		c.start(task)
	}
}

func (c *consumer) answered(sent settlement, index int, response *proto.SettleResponse) {
	task := sent.task
	status := proto.SettleStatus_SETTLE_STATUS_FAILED
	if response.Failure == nil {
		status = response.Results[index]
	}
	if status == proto.SettleStatus_SETTLE_STATUS_SETTLED {
		task.confirmedAt = time.Now()
		task.startByMs = sent.sentMs + task.leaseTime().Milliseconds() // The answer may have waited unread, too.
	} else if status == proto.SettleStatus_SETTLE_STATUS_CANCELLED {
		task.confirmedAt = time.Now()
		task.stop(StopCancelled)
		if !sent.isExtension && task.done.GetPublish() != nil {
			c.warn("message %s was cancelled or replaced, so its job's messages were not published", task)
		}
	} else if status != proto.SettleStatus_SETTLE_STATUS_FAILED {
		c.refused(sent)
	}
	if sent.isExtension {
		c.resume(task)
		return // Without a valid lease, a job may still finish: the broker accepts its ack if nobody else has it.
	}
	if status == proto.SettleStatus_SETTLE_STATUS_FAILED {
		failure := response.Failure
		for _, each := range response.Failures {
			if int(each.Index) == index {
				failure = each.Failure
			}
		}
		err := errorOfFailure(failure)
		if isTransient(err) || task.done != nil && (err.Code == codes.Unavailable || err.Code == codes.ResourceExhausted) {
			task.isRepeated = true
			c.failed = append(c.failed, task) // A retry is harmless, because it names the lease.
			return
		}
		if task.done != nil {
			c.reject(task, err.message)
			return
		}
		if task.verdict != nil {
			c.warn("the verdict for message %s is invalid, so this is an ordinary failure: %v", task, err)
			task.verdict = nil
			c.settled = append(c.settled, task)
			return
		}
		c.warn("cannot settle message %s, so it may run again: %v", task, err)
	}
	if !task.isFailed {
		if status != proto.SettleStatus_SETTLE_STATUS_LEASE_LOST {
			delete(c.acked, task.id)
		}
	} else if c.running[task.id] == task {
		// Only now, so that a consumer whose handler fails does not get messages faster than the on_failure script of the
		// queue runs.
		delete(c.running, task.id)
	}
}

// refused warns once per lease, unless the refusal only shows that this consumer has settled the message.
func (c *consumer) refused(sent settlement) {
	task := sent.task
	if task.isLost || sent.lease != task.lease || sent.isExtension && task.isSettled || task.wasSettledBefore() {
		return
	}
	task.isLost = true
	task.stop(StopLeaseLost)
	if task.isWaiting {
		return
	}
	c.warn("lost the lease of message %s, so the job may run twice. If this worker was paused or cut off from the broker, "+
		"raise the queue's visibility timeout", task)
}

// look stops the consumer when its context ends. It looks regularly for leases to extend, handlers to stop, and
// settlements to repeat or to give up.
func (c *consumer) look(ended <-chan struct{}) {
	stop := c.stop
	ticker := time.NewTicker(lookTime)
	defer ticker.Stop()
	var tooLate <-chan time.Time
	for {
		select {
		case <-ended:
			return
		case <-stop:
			stop = nil
			tooLate = time.After(c.client.options.ShutdownTimeout)
			c.mutex.Lock()
			c.isStopping = true
		case <-tooLate:
			c.mutex.Lock()
			for _, task := range c.running {
				task.stop(StopShutdown)
			}
		case now := <-ticker.C:
			c.mutex.Lock()
			if len(c.unanswered)+len(c.failed) == 0 {
				c.stalled = 0
			} else if c.stalled += lookTime; c.stalled >= max(c.client.options.Timeout, stalledTimeMin) {
				c.reconnect("the broker has not responded to acks or lease extensions for " + c.stalled.String())
			}
			c.prefetch.tick++
			c.settled = append(c.settled, c.failed...)
			c.failed = nil
			for _, task := range c.running {
				if !task.isSettled {
					c.watch(task)
				}
			}
			if c.endAt.IsZero() && c.isStopping && !c.isWorking() {
				c.endAt = now.Add(endTime)
			}
			if c.isOver() && c.stream != nil {
				c.stream.cancel()
			}
		}
		c.news.Broadcast()
		c.mutex.Unlock()
	}
}

// isWorking returns whether a handler runs whose message is not settled.
func (c *consumer) isWorking() bool {
	for _, task := range c.running {
		if !task.isSettled {
			return true
		}
	}
	return false
}

// isOver returns whether the consumer stops without further answers.
func (c *consumer) isOver() bool {
	return !c.endAt.IsZero() && c.endAt.Before(time.Now())
}

// consume returns nil after the consumer was stopped.
func (c *consumer) consume() error {
	var backoff backoff
	isQueueMissing := false
	for {
		stream := c.client.nodes.open("Subscribe")
		c.mutex.Lock()
		c.stream = stream
		c.mutex.Unlock()
		if stream.err == nil {
			go c.sendAll(stream)
		}
		if limit := stream.bytesMax(); limit > 0 {
			isQueueMissing = false
			c.mutex.Lock()
			c.bytesMax = limit
			c.mutex.Unlock()
		}
		var err *Error
		for err == nil {
			response := &proto.SubscribeResponse{}
			if err = stream.receive(response); err == nil {
				err = c.receive(response)
			}
		}
		switch {
		case c.leaveStream():
			return nil
		case isClosed(c.client.nodes.closed):
			return ErrClosed
		case err.isFatal() || err.Code == codes.InvalidArgument || err.Code == codes.FailedPrecondition:
			return err
		}
		delay := backoff.next()
		if err.Code != codes.NotFound {
			c.client.nodes.failOver(stream)
			if backoff.justReachedMax {
				c.warn("cannot receive messages, retrying: %v", err)
			}
		} else if !isQueueMissing {
			isQueueMissing = true
			c.warn("the queue does not exist. The worker will start once the queue is declared")
		}
		time.Sleep(delay)
	}
}

// leaveStream lets the next stream begin with what the broker must know to keep the messages of this consumer. It returns
// whether no further stream is necessary, because the consumer stops.
func (c *consumer) leaveStream() bool {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.stream = nil
	c.news.Broadcast() // Ends sendAll.
	c.credit = 0
	var again []*task
	for _, request := range c.unanswered {
		for _, sent := range request {
			if !sent.isExtension {
				sent.task.isRepeated = true
				again = append(again, sent.task)
			}
		}
	}
	c.settled = append(append(again, c.failed...), c.settled...)
	c.failed, c.unanswered, c.sentAt = nil, nil, nil
	c.releasePrefetched(nil) // After a leader change, they would stay leased.
	for _, task := range c.running {
		task.extendAt = time.Time{}
		if !task.isSettled && (c.started == nil || c.started.startedAt.Before(task.startedAt)) {
			c.started = task
		}
	}
	return c.isOver() || c.isStopping && len(c.settled) == 0 && !c.isWorking()
}
