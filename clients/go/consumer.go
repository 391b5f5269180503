package vez

import (
	"context"
	"fmt"
	"log"
	"strings"
	"sync"
	"time"

	"google.golang.org/grpc/codes"

	"example.com/vez/internal/proto"
)

const (
	// How often a consumer looks for leases to extend.
	lookTime = 200 * time.Millisecond

	// Maximum time between extensions. When a connection breaks, the broker ends its leases after 10 seconds, but it may
	// notice this long after the client has extended them over a new connection.
	extendTime = 5 * time.Second

	// How long a consumer that stops waits for the last answers of the broker.
	endTime = 5 * time.Second

	// More messages than this are rarely late at the same time.
	ackedMax = 1_000

	errorBytes = 1_000
)

// Job is a message that was delivered to a handler.
type Job struct {
	// ID of the message, a UUID.
	ID string

	Queue   string
	Payload []byte
	Headers map[string]string

	// Attempts is the number of failed attempts, 0 on first delivery.
	Attempts int

	// FairnessKey is the key under which the message was scheduled.
	FairnessKey string

	// EnqueuedAt is when the broker accepted the message.
	EnqueuedAt time.Time

	// Used contains amounts that the work has used, by throttle key, such as the tokens of a language model. Set it before
	// the handler returns. The broker then corrects its limits by the difference to the estimated amounts.
	Used map[string]uint64

	// All fields below are guarded by the mutex of the consumer.
	lease     *proto.Delivery
	extendAt  time.Time
	startedAt time.Time
	worked    time.Duration
	isSettled bool
	err       error // of a failed attempt
}

func newJob(delivery *proto.Delivery) *Job {
	message := delivery.Message
	job := &Job{
		ID:          message.Id,
		Queue:       message.Metadata.GetQueueId(),
		Payload:     message.Payload,
		Headers:     message.Headers,
		Attempts:    int(message.Metadata.GetAttemptCount()),
		FairnessKey: message.Metadata.GetFairnessKey(),
		EnqueuedAt:  message.Timestamps.GetEnqueuedAt().AsTime(),
		startedAt:   time.Now(),
	}
	job.continueUnder(delivery)
	return job
}

// continueUnder notes a lease, which may be that of a later delivery.
func (j *Job) continueUnder(lease *proto.Delivery) {
	j.lease = lease
	j.extended()
}

func (j *Job) extended() {
	// The other half of the lease is for delays.
	j.extendAt = time.Now().Add(min(time.Duration(j.lease.LeaseMs)*time.Millisecond/2, extendTime))
}

func (j *Job) settle(err error) {
	j.isSettled = true
	j.err = err
	j.worked = time.Since(j.startedAt)
}

// workedMs returns how long the handler worked, or nil if the broker need not know.
func (j *Job) workedMs() *uint64 {
	if !j.lease.Timed {
		return nil
	}
	millis := uint64(j.worked.Milliseconds()) + 1
	return &millis
}

func (j *Job) ack() *proto.Done {
	return &proto.Done{LeaseId: j.lease.LeaseId, WorkedMs: j.workedMs(), Used: j.Used}
}

func (j *Job) nack() *proto.Nack {
	text := strings.ToValidUTF8(j.err.Error(), "?")
	if len(text) > errorBytes {
		text = strings.ToValidUTF8(text[:errorBytes], "")
	}
	return &proto.Nack{LeaseId: j.lease.LeaseId, Error: text, WorkedMs: j.workedMs(), Used: j.Used}
}

// Consume calls a handler for each message of a queue until the context ends. Then it waits for the running handlers, and
// returns nil. It returns an Error if the broker rejects the subscription, for example because the queue does not exist.
//
// If the handler returns nil, the message is acked. If it returns an error or panics, this is a failed attempt: the broker
// delivers the message again later, and after 20 attempts moves it to the dead-letter queue QUEUE.dlq. A message stays
// leased as long as its handler runs.
//
// The concurrency is the number of handlers that run in parallel. If they take only a few milliseconds, use 10 or more,
// because each fetches its next message after it has finished the last one.
//
// The context of a handler does not end with ctx, so that the handler can finish. It ends after Options.StopTimeout. The
// message then returns to the queue, and the attempt does not count.
func (c *Client) Consume(
	ctx context.Context, queue string, concurrency int, handler func(context.Context, *Job) error,
) error {
	if concurrency < 1 {
		return fmt.Errorf("expected a concurrency of 1 or more, but got %d", concurrency)
	}
	handling, cancel := context.WithCancel(context.Background())
	defer cancel()
	consumer := &consumer{
		client:      c,
		queue:       queue,
		concurrency: concurrency,
		handler:     handler,
		handling:    handling,
		running:     map[string]*Job{},
		acked:       map[string]bool{},
	}
	consumer.news = sync.NewCond(&consumer.mutex)
	ended := make(chan struct{})
	defer close(ended)
	go consumer.look(ctx, ended, cancel)
	if err := consumer.consume(); err != nil {
		return err
	}
	return nil
}

// consumer gives the broker credit for exactly as many messages as there are free handlers. So no message waits in the
// client while another worker has nothing to do.
type consumer struct {
	client      *Client
	queue       string
	concurrency int
	handler     func(context.Context, *Job) error
	handling    context.Context // of the handlers

	mutex      sync.Mutex
	news       *sync.Cond // for the next request
	stream     *stream
	credit     int             // Messages that the broker may still send over the stream.
	running    map[string]*Job // By message ID, until they are acked, or the broker confirms their nack.
	started    *Job            // The last one, until the broker knows.
	acked      map[string]bool // IDs whose ack is not confirmed, or came too late.
	settled    []*Job          // To ack or nack with the next request.
	failed     []*Job          // To ack or nack again soon.
	unanswered [][]*Job        // For each request: its acks and nacks, nil for extensions.
	isStopping bool
	isTooLate  bool      // Whether the running handlers are given up.
	endAt      time.Time // When settlements that are not answered are given up.
}

func (c *consumer) work(job *Job) {
	err := c.handle(job)
	if err != nil {
		log.Printf("Queue %s: the handler failed for message %s: %v", c.queue, job.ID, err)
	}
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.settle(job, err)
}

func (c *consumer) handle(job *Job) (err error) {
	defer func() {
		if reason := recover(); reason != nil {
			err = fmt.Errorf("panic: %v", reason)
		}
	}()
	ctx := c.handling
	if c.client.options.Extract != nil {
		ctx = c.client.options.Extract(ctx, job.Headers)
	}
	return c.handler(ctx, job)
}

func (c *consumer) settle(job *Job, err error) {
	job.settle(err)
	if err == nil {
		delete(c.running, job.ID)
		if len(c.acked) > ackedMax+c.concurrency {
			c.acked = map[string]bool{} // If one of them comes again, its work is done again.
		}
		c.acked[job.ID] = true
	}
	c.settled = append(c.settled, job)
	c.news.Signal()
}

// sendAll sends the requests of a stream. What happens while one is sent goes out together with the next.
func (c *consumer) sendAll(stream *stream) {
	request := &proto.SubscribeRequest{Open: &proto.SubscribeOpen{Queue: c.queue}}
	for request != nil {
		if stream.call.SendMsg(request) != nil {
			return // The receiver gets the reason.
		}
		request = c.awaitRequest(stream)
	}
	stream.call.CloseSend() // Messages that were not settled return to the queue.
}

// awaitRequest returns the next request, or nil if there will be none.
func (c *consumer) awaitRequest(stream *stream) *proto.SubscribeRequest {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	for c.stream == stream {
		if request := c.nextRequest(); request != nil {
			return request
		}
		if c.isStopping && (len(c.running) == 0 || c.isTooLate) {
			return nil
		}
		c.news.Wait()
	}
	return nil
}

// nextRequest returns all that the broker must know now, or nil if there is nothing.
func (c *consumer) nextRequest() *proto.SubscribeRequest {
	now := time.Now()
	settle := &proto.SettleRequest{}
	var nacked, extended, acked []*Job
	for _, job := range c.settled {
		if job.err != nil {
			settle.Nacks = append(settle.Nacks, job.nack())
			nacked = append(nacked, job)
		} else {
			settle.Done = append(settle.Done, job.ack())
			acked = append(acked, job)
		}
	}
	for _, job := range c.running {
		if !job.isSettled && !job.extendAt.After(now) {
			settle.Extends = append(settle.Extends, &proto.Extend{LeaseId: job.lease.LeaseId, DurationMs: job.lease.LeaseMs})
			extended = append(extended, nil)
			job.extended()
		}
	}
	c.settled = nil
	request := &proto.SubscribeRequest{}
	if answers := append(append(nacked, extended...), acked...); len(answers) > 0 { // The broker answers in this order.
		request.Settle = settle
		c.unanswered = append(c.unanswered, answers)
	}
	if c.started != nil {
		// If the process now crashes, only the messages that were started count as failed attempts.
		request.Started = c.started.lease.LeaseId
		c.started = nil
	}
	if free := c.concurrency - len(c.running) - c.credit; free > 0 && !c.isStopping {
		request.Credit = uint64(free)
		c.credit += free
	}
	if request.Settle == nil && request.Started == nil && request.Credit == 0 {
		return nil
	}
	return request
}

func (c *consumer) receive(response *proto.SubscribeResponse) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	for _, settled := range response.Settled {
		for i, job := range c.unanswered[0] {
			if job != nil { // Without a valid lease, a job still finishes: the broker accepts its ack if nobody else has it.
				c.answered(job, i, settled)
			}
		}
		c.unanswered = c.unanswered[1:]
	}
	for _, delivery := range response.Deliveries {
		c.credit--
		c.deliver(delivery)
	}
	c.news.Signal()
}

func (c *consumer) deliver(delivery *proto.Delivery) {
	job := newJob(delivery)
	before := c.running[job.ID]
	if c.acked[job.ID] {
		c.settle(job, nil) // The work was done, but took longer than its lease.
	} else if before != nil && !before.isSettled {
		before.continueUnder(delivery)
	} else if !c.isStopping {
		c.running[job.ID] = job
		c.started = job
		go c.work(job)
	}
}

func (c *consumer) answered(job *Job, index int, response *proto.SettleResponse) {
	status := proto.SettleStatus_SETTLE_STATUS_FAILED
	if response.Failure == nil {
		status = response.Results[index]
	}
	if status == proto.SettleStatus_SETTLE_STATUS_FAILED {
		failure := response.Failure
		for _, each := range response.Failures {
			if int(each.Index) == index {
				failure = each.Failure
			}
		}
		err := errorOfFailure(failure)
		if err.Retryable() || err.Reason == outcomeUnknown {
			c.failed = append(c.failed, job) // A retry is harmless, because it names the lease.
			return
		}
		log.Printf("Queue %s: message %s cannot be settled: %v", c.queue, job.ID, err)
	}
	if job.err == nil {
		if status != proto.SettleStatus_SETTLE_STATUS_LEASE_LOST {
			delete(c.acked, job.ID)
		}
	} else if c.running[job.ID] == job {
		// Only now, so that a consumer whose handler fails does not get messages faster than the on_failure script of the
		// queue runs.
		delete(c.running, job.ID)
	}
}

// look stops the consumer when its context ends. It looks regularly for leases to extend, and for settlements to repeat
// or to give up.
func (c *consumer) look(ctx context.Context, ended <-chan struct{}, cancelHandlers context.CancelFunc) {
	ticker := time.NewTicker(lookTime)
	defer ticker.Stop()
	stop := ctx.Done()
	var tooLate <-chan time.Time
	for {
		select {
		case <-ended:
			return
		case <-stop:
			stop = nil
			tooLate = time.After(c.client.options.StopTimeout)
			c.mutex.Lock()
			c.isStopping = true
			c.endAt = time.Now().Add(c.client.options.StopTimeout + endTime)
		case <-tooLate:
			cancelHandlers()
			c.mutex.Lock()
			c.isTooLate = true
		case now := <-ticker.C:
			c.mutex.Lock()
			c.settled = append(c.settled, c.failed...)
			c.failed = nil
			if end := now.Add(endTime); c.isStopping && len(c.running) == 0 && end.Before(c.endAt) {
				c.endAt = end
			}
			if c.isOver() && c.stream != nil {
				c.stream.cancel()
			}
		}
		c.news.Signal()
		c.mutex.Unlock()
	}
}

// isOver returns whether the consumer stops without further answers.
func (c *consumer) isOver() bool {
	return c.isStopping && c.endAt.Before(time.Now())
}

// consume returns nil after the consumer was stopped.
func (c *consumer) consume() *Error {
	var delays delays
	for {
		stream := c.client.nodes.open("Subscribe")
		c.mutex.Lock()
		c.stream = stream
		c.mutex.Unlock()
		if stream.err == nil {
			go c.sendAll(stream)
		}
		stream.headers()
		response := &proto.SubscribeResponse{}
		err := stream.receive(response)
		for err == nil {
			c.receive(response)
			response = &proto.SubscribeResponse{}
			err = stream.receive(response)
		}
		if c.leaveStream() {
			return nil
		}
		if err.isRejected() || err.Code == codes.NotFound || err.Code == codes.InvalidArgument ||
			err.Code == codes.FailedPrecondition {
			return err
		}
		c.client.nodes.leave(stream)
		delay := delays.next()
		if delays.hasPeaked {
			log.Printf("Queue %s: cannot receive messages, trying again: %v", c.queue, err)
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
	c.news.Signal() // Ends sendAll.
	c.credit = 0
	var again []*Job
	for _, jobs := range c.unanswered {
		for _, job := range jobs {
			if job != nil {
				again = append(again, job)
			}
		}
	}
	c.settled = append(append(again, c.failed...), c.settled...)
	c.failed, c.unanswered = nil, nil
	for _, job := range c.running {
		job.extendAt = time.Time{}
		if !job.isSettled && (c.started == nil || c.started.startedAt.Before(job.startedAt)) {
			c.started = job
		}
	}
	return c.isStopping && (len(c.settled) == 0 || c.isOver())
}
