package vez

import (
	"context"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc/codes"

	"example.com/vez/internal/drain"
	"example.com/vez/internal/worker"
	proto "example.com/vez/vezpb"
)

const (
	concurrencyMax = 100_000

	// A consumer calls no handlers while this many outcomes are being reported. It drops log lines while this many are
	// waiting for the logger, plus two for each slot.
	backlogMax = 1_000

	clientVersion = "vez-go/1.0.0-rc.1"
)

// Consume calls a handler for each message of a queue until the context ends. Then it waits for the running handlers, and
// returns nil. If the queue does not exist, it logs a warning and waits for it.
//
// It returns an [Error] if the broker rejects the subscription, for example because the API key was revoked, or if too many
// handlers hang (reason HANDLERS_HUNG). The program should then exit, so that its supervisor restarts it. It also fails if it
// cannot write the file in VEZ_HEARTBEAT_FILE; see [Client.Health].
//
// If the handler returns nil, the message is acked. If it returns an error, panics or calls runtime.Goexit, this is a
// failed attempt: the broker delivers the message again later, and after 20 attempts moves it to the dead-letter queue
// QUEUE.dlq. A [Verdict] changes this. A message stays leased as long as its handler runs.
//
// The concurrency is the number of handlers that run in parallel, 1 to 100,000. While jobs are short, the consumer also
// prefetches about 10 ms of work.
//
// Each job has a new goroutine, and a context with the values of ctx. That context does not end with ctx, so that the handler
// can finish. It ends for the reasons that [StopReason] lists, one of which is Options.ShutdownTimeout.
func (c *Client) Consume(ctx context.Context, queue string, concurrency int, handler Handler) error {
	if concurrency < 1 || concurrency > concurrencyMax {
		return invalid("concurrency must be from 1 to %d, but is %d", concurrencyMax, concurrency)
	}
	queues, err := Route(handler).types()
	if err := firstError(err, checkText("queue", queue)); err != nil {
		return err
	}
	consumer := newConsumer(ctx, c, queue, concurrency, handler)
	for name, home := range queues {
		if name != "" && queue != home && queue != home+".dlq" { // Not an error, because any queue can receive dead letters.
			consumer.warn("job type %s belongs to queue %s, so its jobs arrive here only as dead letters. Check the queue's name", name, home)
		}
	}
	if err := liveness.add(consumer); err != nil {
		return err
	}
	defer liveness.finish(consumer)
	return consumer.run()
}

// consumer is the shell around the worker state machine: its stream, its timer and its goroutines. Its exported methods are
// the actions, which the state machine calls with the mutex held. Code of the application never runs with that mutex.
type consumer struct {
	client      *Client
	queue       string
	concurrency int
	handler     Handler
	values      context.Context // That of Consume, without its cancellation.
	stop        <-chan struct{}
	lines       chan func() // Calls of the logger. Closed when the state machine ends.
	ended       chan struct{}
	reporters   sync.WaitGroup
	warned      sync.Map // The texts of execution.warnOnce.

	mutex        sync.Mutex
	news         sync.Cond // For the next request.
	machine      *worker.StateMachine
	epoch        time.Time // Of the state machine's clock.
	stream       *stream
	isHalfClosed bool
	lastError    error             // Why the last stream has ended.
	failure      error             // Why the consumer ends by itself.
	starting     []*worker.Attempt // Jobs that have no goroutine yet.
	reports      int               // Outcomes that are being reported.
	stacks       []byte            // Of all goroutines, if a handler was abandoned during this tick.
}

func newConsumer(ctx context.Context, client *Client, queue string, concurrency int, handler Handler) *consumer {
	c := &consumer{
		client: client, queue: queue, concurrency: concurrency, handler: handler,
		values: context.WithoutCancel(ctx), stop: ctx.Done(),
		lines: make(chan func(), backlogMax+2*concurrency), ended: make(chan struct{}), epoch: time.Now(),
	}
	options := worker.Options{
		Concurrency: concurrency, ReportedStarts: worker.DefaultReportedStarts,
		Timeout: micros(client.options.Timeout), ShutdownTimeout: micros(client.options.ShutdownTimeout),
	}
	if ctx.Value(drain.Key{}) != nil {
		options.Prefetch = pointer(0)
	}
	c.news.L, c.machine = &c.mutex, worker.New(c, options, c.clock())
	return c
}

func micros(duration time.Duration) worker.Micros {
	return worker.Micros(duration.Microseconds())
}

// run writes the log until the consumer has ended, and then waits for the last outcomes.
func (c *consumer) run() error {
	go c.subscribe(0)
	go c.keepTicking()
	for log := range c.lines {
		log()
	}
	reported := make(chan struct{})
	go func() {
		c.reporters.Wait()
		close(reported)
	}()
	select {
	case <-reported:
	case <-time.After(c.client.options.Timeout):
		c.warn("the worker has ended without waiting for OnOutcome, which has not returned in time")
	}
	return c.failure
}

// Events

func (c *consumer) clock() worker.Now {
	now := time.Now()
	return worker.Now{Micros: micros(now.Sub(c.epoch)), WallMs: now.UnixMilli()}
}

// now begins an event. It looks at the context first, so that no job starts after a handler has ended that context.
func (c *consumer) now() worker.Now {
	now := c.clock()
	if !c.machine.IsDraining && isClosed(c.stop) {
		c.machine.Shutdown(micros(c.client.options.ShutdownTimeout), now)
	}
	return now
}

// apply passes events to the state machine, and then starts the jobs and wakes the sender.
func (c *consumer) apply(events func(now worker.Now)) {
	c.mutex.Lock()
	events(c.now())
	starting := c.takeStarting()
	c.mutex.Unlock()
	c.news.Broadcast()
	c.launch(starting)
}

// takeStarting holds jobs back while the outcome hook is behind. After 30 seconds of that, the consumer is unhealthy.
func (c *consumer) takeStarting() (starting []*worker.Attempt) {
	if c.reports < backlogMax {
		starting, c.starting = c.starting, nil
	}
	return starting
}

func (c *consumer) launch(attempts []*worker.Attempt) {
	for _, attempt := range attempts {
		go (&execution{consumer: c, attempt: attempt}).run()
	}
}

func (c *consumer) keepTicking() {
	ticker := time.NewTicker(time.Duration(worker.TickInterval) * time.Microsecond)
	defer ticker.Stop()
	for stop := c.stop; ; {
		select {
		case <-c.ended:
			return
		case <-stop:
			stop = nil
			c.apply(func(worker.Now) {}) // Any event begins the shutdown.
		case <-ticker.C:
			c.apply(c.tick)
		}
	}
}

func (c *consumer) tick(now worker.Now) {
	c.machine.Tick(now)
	c.stacks = nil
	c.starting = slices.DeleteFunc(c.starting, func(each *worker.Attempt) bool { return !each.HasSlot() })
}

// subscribe opens a stream after a delay, and passes on its responses until it ends.
func (c *consumer) subscribe(delay time.Duration) {
	nodes := c.client.nodes
	select {
	case <-c.ended:
		return
	case <-nodes.closed:
	case <-time.After(delay):
	}
	stream := nodes.open("Subscribe")
	c.apply(func(worker.Now) {
		if c.stream = stream; c.machine.HasEnded {
			stream.cancel()
		}
	})
	if stream.err == nil {
		go c.sendAll(stream)
	}
	if limit := stream.bytesMax(); limit > 0 {
		c.apply(func(worker.Now) { c.machine.Opened(limit) })
	}
	var err *Error
	for err == nil {
		response := &proto.SubscribeResponse{}
		if err = stream.receive(response); err == nil {
			c.apply(func(now worker.Now) { c.machine.Response(response, now) })
		}
	}
	c.apply(func(now worker.Now) {
		c.stream, c.lastError = nil, err
		if isClosed(nodes.closed) { // No stream can follow, as after a rejection.
			c.lastError = ErrClosed
			c.machine.Closed(codes.FailedPrecondition, ErrClosed.Error(), now)
			c.machine.Shutdown(0, now)
			return
		}
		if err.Code != codes.NotFound && !c.isHalfClosed && !c.machine.HasEnded {
			nodes.failOver(stream)
		}
		c.machine.Closed(err.Code, err.message, now)
	})
}

// sendAll sends the requests of a stream. What happens while one is sent goes out together with the next.
func (c *consumer) sendAll(stream *stream) {
	info := &proto.WorkerInfo{Name: c.client.options.WorkerName, Concurrency: uint32(c.concurrency), Client: clientVersion}
	// If sending fails, the receiver gets the reason.
	for err := stream.call.SendMsg(&proto.SubscribeRequest{Open: &proto.SubscribeOpen{Queue: c.queue, Worker: info}}); err == nil; {
		request, starting := c.awaitRequest(stream)
		if request == nil {
			stream.call.CloseSend()
			return
		}
		err = stream.call.SendMsg(request)
		c.launch(starting) // After the report of their start, because a handler can kill the process.
	}
}

// awaitRequest returns the next request and the jobs whose start it reports, or nil if no request follows.
func (c *consumer) awaitRequest(stream *stream) (*proto.SubscribeRequest, []*worker.Attempt) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	for now := c.now(); c.stream == stream && !c.isHalfClosed; now = c.now() {
		if request := c.machine.Writable(now); request != nil {
			return request, c.takeStarting()
		}
		c.news.Wait()
	}
	return nil, nil
}

// Actions

func (c *consumer) AllowsOneAttempt(jobType string) bool {
	_, isSingle := singleAttemptTypes.Load(jobType)
	return isSingle
}

func (c *consumer) Connect(delay worker.Micros) {
	go c.subscribe(time.Duration(delay/2+rand.N(delay/2)) * time.Microsecond)
}

func (c *consumer) Disconnect() {
	if c.stream != nil {
		c.stream.cancel()
	}
}

func (c *consumer) HalfClose() {
	c.isHalfClosed = true
}

func (c *consumer) Start(attempt *worker.Attempt) {
	c.starting = append(c.starting, attempt)
}

func (c *consumer) Signal(attempt *worker.Attempt, reason worker.StopReason) {
	attempt.Shell.(*execution).signal.raise(StopReason(reason))
}

// Abandon has no goroutine to replace, because each job gets a new one.
func (c *consumer) Abandon(attempt *worker.Attempt) string {
	if c.stacks == nil {
		c.stacks = allStacks()
	}
	abandoned := attempt.Shell.(*execution)
	err := &AbandonedError{Reason: StopReason(attempt.StopReason), Stack: stackOf(abandoned.goroutine, c.stacks)}
	abandoned.result = result{err: err, text: err.Error(), stack: err.Stack}
	return err.Stack
}

func (c *consumer) Outcome(attempt *worker.Attempt, kind worker.OutcomeKind, isError bool) {
	finished := attempt.Shell.(*execution)
	if attempt.Rejection != "" {
		finished.result = rejected(attempt.Rejection)
	}
	if finished.result.err == nil && c.client.options.OnOutcome == nil {
		return
	}
	c.reports++
	c.reporters.Add(1)
	go func() {
		defer c.reporters.Done()
		defer c.apply(func(worker.Now) { c.reports-- })
		finished.report(Outcome{Kind: OutcomeKind(kind), Err: finished.result.err, IsError: isError})
	}()
}

func (c *consumer) Log(notice worker.Notice, attempt *worker.Attempt, detail string) {
	text, log := "Queue "+c.queue+": "+noticeText(notice, attempt, detail), c.client.options.Logger.Warn
	var fields []any
	switch {
	case notice == worker.NoticeRejected:
		c.failure, log = c.lastError, c.client.options.Logger.Error
	case notice == worker.NoticeTooManyAbandoned:
		c.failure, log = &Error{Code: codes.Aborted, Reason: "HANDLERS_HUNG", message: text}, c.client.options.Logger.Error
	case attempt != nil:
		fields = c.fieldsOf(attempt.Delivery)
	}
	select {
	case c.lines <- func() { log(text, fields...) }:
	default: // A blocked logger must not stop the extension of leases.
	}
}

func (c *consumer) End(worker.Failure) {
	c.Disconnect()
	close(c.ended)
	close(c.lines)
}
