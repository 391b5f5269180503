package vez

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	protobuf "google.golang.org/protobuf/proto"

	proto "example.com/vez/vezpb"
)

// Options configure a client. The zero value takes its settings from the environment variables VEZ_ADDR, VEZ_API_KEY and
// VEZ_TLS_CA_CERT.
type Options struct {
	// Address is a URL such as http://localhost:5555, or https://node1:5555,node2:5555 for some or all nodes of a cluster.
	// It defaults to VEZ_ADDR.
	Address string

	// APIKey defaults to VEZ_API_KEY.
	APIKey string

	// TLS configures TLS, such as a client certificate. Without RootCAs, the client trusts the CA certificates in the file
	// named by VEZ_TLS_CA_CERT, or else the system's root certificates.
	TLS *tls.Config

	// Timeout is how long the client tries to publish a message or to make another call, including connecting,
	// retries and waiting for the answer; 30 seconds by default.
	Timeout time.Duration

	// DisableIdempotency turns safe retries off. By default, the client sends a message again if the outcome is unknown, for
	// at most an hour, and the broker accepts the message only once.
	DisableIdempotency bool

	// ShutdownTimeout is how long running handlers may continue after the context of Consume has ended. Then they get
	// the stop signal. 20 seconds by default.
	ShutdownTimeout time.Duration

	// WorkerName identifies this worker to operators, in up to 128 bytes; host:pid by default.
	WorkerName string

	// Logger receives failed jobs, lost leases, outages, and failed messages that nobody awaits; by default, slog's default logger.
	Logger Logger

	// Middleware runs around every handler. The first one is the outermost.
	Middleware []Middleware

	// OnOutcome learns how each attempt has ended, for example to report failures to an error tracker.
	OnOutcome OutcomeHook

	// Headers returns context, such as a request ID, for all published messages except schedules. A message's own headers take
	// precedence. For Job.Chain, it gets the handler's context.
	Headers func(ctx context.Context) map[string]string

	// OnPublish lets tracers, such as the module vezotel, observe publishing.
	OnPublish PublishObserver
}

// Client is a client of a broker or cluster. Create one and share it. It connects lazily to one of the
// nodes, and fails over to another if that node goes down.
type Client struct {
	options   Options
	nodes     *nodes
	publisher *publisher
	schedules *heldSchedules
}

// NewClient creates a client. It returns an error if an option is invalid.
func NewClient(options Options) (*Client, error) {
	options.Address = cmp.Or(options.Address, os.Getenv("VEZ_ADDR"), "http://localhost:5555")
	options.APIKey = cmp.Or(options.APIKey, os.Getenv("VEZ_API_KEY"))
	if err := checkUnit("Timeout", options.Timeout); err != nil {
		return nil, err
	}
	if err := checkUnit("ShutdownTimeout", options.ShutdownTimeout); err != nil {
		return nil, err
	}
	if options.Timeout == 0 {
		options.Timeout = 30 * time.Second
	}
	if options.ShutdownTimeout == 0 {
		options.ShutdownTimeout = 20 * time.Second
	}
	if len(options.WorkerName) > nameBytesMax || !utf8.ValidString(options.WorkerName) {
		return nil, invalid("WorkerName must be at most %d bytes of UTF-8, but is %.40q", nameBytesMax, options.WorkerName)
	}
	host, _ := os.Hostname()
	options.WorkerName = cmp.Or(options.WorkerName, fmt.Sprintf("%s:%d", strings.ToValidUTF8(host, "?"), os.Getpid()))
	options.Middleware = slices.Clone(options.Middleware)
	if slices.ContainsFunc(options.Middleware, func(each Middleware) bool { return each == nil }) {
		return nil, invalid("Middleware must not contain nil")
	}
	if options.Logger == nil {
		options.Logger = standardLogger{}
	}
	if strings.IndexFunc(options.APIKey, func(c rune) bool { return c <= ' ' || c > '~' }) >= 0 {
		return nil, invalid("APIKey must contain only printable ASCII characters, without line breaks")
	}
	nodes, err := newNodes(options.Address, options.APIKey, options.TLS, options.Logger)
	if err != nil {
		return nil, err
	}
	return &Client{options: options, nodes: nodes, publisher: newPublisher(nodes, options), schedules: newHeldSchedules()}, nil
}

func (c *Client) call(ctx context.Context, method string, request, response protobuf.Message, shouldRepeat func(*Error) bool) error {
	ctx, cancel := context.WithTimeout(ctx, c.options.Timeout)
	defer cancel()
	return c.nodes.call(ctx, method, request, response, shouldRepeat)
}

func (c *Client) warn(format string, values ...any) {
	c.options.Logger.Warn(fmt.Sprintf(format, values...))
}

// Publish publishes a message and waits until it is durable. To pass its result to [Client.Lookup] or [Client.Cancel], see
// [WithHandle].
//
// If the outcome is unknown, Publish returns an [Error] with the reason OUTCOME_UNKNOWN. After any other error, the message is
// not in the queue and will not be sent, even if ctx has ended.
func (c *Client) Publish(ctx context.Context, message Message) (published Published, err error) {
	ctx, end := c.observe(ctx, message)
	defer func() { end(published.ID, err) }()
	encoded, err := message.encodeOrdinary(c.injector(ctx))
	if err != nil {
		return Published{}, err
	}
	return c.publish(ctx, message.queue, encoded)
}

func (c *Client) publish(ctx context.Context, queue string, message *proto.NewMessage) (Published, error) {
	result, err := c.publisher.send(ctx, queue, message, true, nil)
	if err != nil {
		return Published{}, err
	}
	return c.publisher.await(ctx, result)
}

// PublishAll publishes messages in batches, and waits until all have succeeded or failed. The options apply to each message,
// unless it has its own. If a message is invalid, nothing is sent.
//
// It returns one entry for each message, which is empty if that message has failed, and the first error. To learn the error of
// each, use [Client.Send].
func (c *Client) PublishAll(ctx context.Context, messages []Message, options ...Option) (_ []Published, err error) {
	messages = slices.Clone(messages)
	for i := range messages {
		messages[i].options = slices.Concat(options, messages[i].options)
	}
	ctx, end := c.observe(ctx, messages...)
	defer func() { end("", err) }()
	ctx, cancel := context.WithTimeout(ctx, c.options.Timeout)
	defer cancel()
	encoded := make([]*proto.NewMessage, len(messages))
	errs := make([]error, len(messages))
	for i, message := range messages {
		if encoded[i], errs[i] = message.encodeOrdinary(c.injector(ctx)); errs[i] != nil {
			return make([]Published, len(messages)), errs[i]
		}
	}
	if err := checkShared(messages, encoded, options); err != nil {
		return make([]Published, len(messages)), err
	}
	results := make([]*Result, len(messages))
	for i, message := range encoded {
		results[i], errs[i] = c.publisher.send(ctx, messages[i].queue, message, true, nil)
	}
	published := make([]Published, len(messages))
	var failure error
	for i, result := range results {
		if result != nil {
			published[i], errs[i] = c.publisher.await(ctx, result)
		}
		if failure == nil {
			failure = errs[i]
		}
	}
	return published, failure
}

// Send publishes a message without waiting for the answer, for streams of messages. Messages go out in batches, and those
// of a queue in the order of the calls. It blocks while 32 MiB are unanswered, and ctx limits only this wait. The message
// is copied, so the caller may reuse its payload and headers.
//
// Call [Client.Close] before the program ends, or messages that are still on their way are lost. If a message fails while
// nobody waits in [Result.Get], this is logged.
//
// The client sends a message again if it was certainly not accepted and a retry can help: while a cluster elects a leader,
// a broker restarts, or a limit is reached. It also does so if the outcome is unknown, for example because a connection
// breaks, and the broker accepts the message only once (see Options.DisableIdempotency).
func (c *Client) Send(ctx context.Context, message Message) (*Result, error) {
	ctx, end := c.observe(ctx, message)
	result, err := c.send(ctx, message)
	if err != nil {
		end("", err)
	} else if c.options.OnPublish != nil {
		go func() {
			<-result.done
			end(result.published.ID, result.err)
		}()
	}
	return result, err
}

func (c *Client) send(ctx context.Context, message Message) (*Result, error) {
	encoded, err := message.encodeOrdinary(c.injector(ctx))
	if err != nil {
		return nil, err
	}
	return c.publisher.send(ctx, message.queue, encoded, false, nil)
}

// checkShared rejects options that would give two messages of a queue and tenant the same unique key or idempotency key.
func checkShared(messages []Message, encoded []*proto.NewMessage, options []Option) error {
	shared, err := Message{options: options}.draft()
	if err != nil {
		return err
	}
	seen := map[[4]string]bool{}
	for i, message := range encoded {
		for _, field := range [][3]string{
			{"UniqueKey", message.UniqueKey, shared.UniqueKey}, {"IdempotencyKey", message.IdempotencyKey, shared.IdempotencyKey},
		} {
			if field[1] == "" || field[1] != field[2] {
				continue
			}
			key := [4]string{messages[i].queue, message.Tenant, field[0], field[1]}
			if seen[key] {
				return invalid("%s must be unique within a tenant, or only one of the messages would run", field[0])
			}
			seen[key] = true
		}
	}
	return nil
}

// CancelResult reports what happened to a cancelled message.
type CancelResult string

const (
	// Cancelled means that the message was removed.
	Cancelled CancelResult = "CANCELLED"

	// Running means that a worker has the message. Its handler gets the stop signal at once, but may still finish.
	Running CancelResult = "RUNNING"

	// NotFound means that there is no such job, or that it has ended.
	NotFound CancelResult = "NOT_FOUND"

	// Dead means that the job is a dead letter, which only an operator can redrive or delete. It requires Keep.
	Dead CancelResult = "DEAD"
)

// Cancel cancels one job, schedule or batch, or all jobs with a [Key]. None starts again, even after a leader change. If an
// answer is lost, the client repeats the call, so NotFound does not prove that the job has run.
func (c *Client) Cancel(ctx context.Context, handle Handle) (CancelResult, error) {
	job, err := targetOf(handle)
	if err != nil {
		return "", err
	}
	request := &proto.CancelRequest{Queue: job.Queue, Tenant: job.Tenant}
	if job.id != "" {
		request.MessageIds = []string{job.id}
	} else {
		request.UniqueKeys = []string{job.UniqueKey}
	}
	response := &proto.CancelResponse{}
	if err := c.call(ctx, "VezService/Cancel", request, response, isTransient); err != nil {
		return "", err
	}
	if len(response.Results) == 0 || !isKnown(response.Results[0]) {
		return "", invalidResponse(fmt.Sprint("unknown result ", response.Results))
	}
	return CancelResult(strings.TrimPrefix(response.Results[0].String(), "CANCEL_RESULT_")), nil
}

// CancelAll cancels all messages that a tenant has in a queue, and signals its running jobs to stop. It returns the number of
// removed messages, without running jobs. While the queue is being purged, it waits. It requires admin permission for the
// queue.
//
// If an answer is lost, the client repeats the call. The number is then too low, and messages that were published meanwhile
// are cancelled too. If Options.Timeout expires, a cancellation that has begun continues.
func (c *Client) CancelAll(ctx context.Context, queue, tenant string) (int, error) {
	response := &proto.CancelAllResponse{}
	err := c.call(ctx, "VezService/CancelAll", &proto.CancelAllRequest{Queue: queue, Tenant: tenant}, response,
		func(e *Error) bool { return isTransient(e) || e.Reason == "ALREADY_RUNNING" })
	return int(response.Cancelled), err
}

// Close waits until every message that was sent has succeeded or failed, and closes the connections. Calls of [Client.Consume]
// that are still running stop their jobs without settling them and return [ErrClosed], so let them return first. Close may be
// called again.
func (c *Client) Close() {
	c.schedules.close()
	c.publisher.close()
	c.nodes.close()
	liveness.remove(func(each *consumer) bool { return each.client == c && isClosed(each.ended) })
}
