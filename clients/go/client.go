// Package vez is the client of Vez, a message broker for multi-tenant workloads. Start with NewClient.
package vez

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/hex"
	"fmt"
	"os"
	"strings"
	"time"

	"example.com/vez/internal/proto"
)

// Options of a client. The zero value connects to the broker that the environment variables VEZ_ADDR, VEZ_API_KEY and
// VEZ_TLS_CA_CERT name.
type Options struct {
	// Address is for example http://localhost:5555, or https://node1:5555,node2:5555 for some or all nodes of a cluster.
	// By default, it is VEZ_ADDR.
	Address string

	// APIKey is VEZ_API_KEY by default.
	APIKey string

	// TLS contains for example a client certificate. By default, the client trusts the authorities in the file
	// VEZ_TLS_CA_CERT, or those of the system.
	TLS *tls.Config

	// Timeout is how long the client tries to publish or cancel a message, including connecting, retries and waiting for the
	// answer; 30 seconds by default.
	Timeout time.Duration

	// Idempotent gives every message an idempotency key. The client can then send a message again if the outcome is unknown,
	// and the broker accepts it only once. By default, the broker has room for the keys of 1,666 messages per second.
	Idempotent bool

	// ShutdownTimeout is how long Consume waits for running handlers after its context has ended; 20 seconds by default.
	ShutdownTimeout time.Duration

	// Inject adds the trace of the context to the headers of a message, and Extract returns a context with the trace in
	// the headers. The README shows both for OpenTelemetry.
	Inject  func(ctx context.Context, headers map[string]string)
	Extract func(ctx context.Context, headers map[string]string) context.Context
}

// Client is a client of a broker or cluster. Create one and share it. It connects with the first call, to one of the
// nodes, and continues at another one if that node fails.
type Client struct {
	options   Options
	nodes     *nodes
	publisher *publisher
}

// NewClient creates a client. It returns an error if an option is invalid.
func NewClient(options Options) (*Client, error) {
	options.Address = first(options.Address, os.Getenv("VEZ_ADDR"), "http://localhost:5555")
	options.APIKey = first(options.APIKey, os.Getenv("VEZ_API_KEY"))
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
	if strings.IndexFunc(options.APIKey, func(c rune) bool { return c <= ' ' || c > '~' }) >= 0 {
		return nil, invalid("APIKey: expected printable ASCII characters, but got another one, such as a line break")
	}
	nodes, err := newNodes(options.Address, options.APIKey, options.TLS)
	if err != nil {
		return nil, err
	}
	return &Client{options: options, nodes: nodes, publisher: newPublisher(nodes, options.Timeout)}, nil
}

func first(values ...string) string {
	for _, value := range values {
		if value != "" {
			return value
		}
	}
	return ""
}

// trust returns a configuration that trusts the authorities in a file, or those of the system if the name is empty.
func trust(file string) (*tls.Config, error) {
	if file == "" {
		return &tls.Config{}, nil
	}
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	authorities := x509.NewCertPool()
	if !authorities.AppendCertsFromPEM(text) {
		return nil, fmt.Errorf("expected certificates in PEM format in %s", file)
	}
	return &tls.Config{RootCAs: authorities}, nil
}

// Publish publishes a message and waits until it is durable. If the outcome is unknown, it returns an Error with the reason
// OUTCOME_UNKNOWN. After any other error, the message is not in the queue and will not be sent, also if ctx has ended.
func (c *Client) Publish(ctx context.Context, queue string, message Message) (Published, error) {
	encoded, err := c.encode(ctx, queue, message)
	if err != nil {
		return Published{}, err
	}
	result, err := c.publisher.send(ctx, queue, encoded, true)
	if err != nil {
		return Published{}, err
	}
	return c.publisher.await(ctx, result)
}

// PublishAll publishes messages in batches, and waits until all have succeeded or failed. It returns one entry for each
// message, which is empty if that message has failed, and the first error. To learn the error of each, use Send.
func (c *Client) PublishAll(ctx context.Context, queue string, messages []Message) ([]Published, error) {
	ctx, cancel := context.WithTimeout(ctx, c.options.Timeout)
	defer cancel()
	results := make([]*Result, len(messages))
	errs := make([]error, len(messages))
	for i, message := range messages {
		var encoded *proto.NewMessage
		if encoded, errs[i] = c.encode(ctx, queue, message); errs[i] == nil {
			results[i], errs[i] = c.publisher.send(ctx, queue, encoded, true)
		}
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
// Call Close before the program ends, or messages that are still on their way are lost. If a message fails while nobody
// waits in Result.Get, this is logged.
//
// The client sends a message again if it was certainly not accepted and a retry can help: while a cluster elects a leader,
// a broker restarts, or a limit is reached. If the outcome is unknown, for example because a connection breaks, it does so
// only if the message has an idempotency key. Otherwise, the broker might store it twice.
func (c *Client) Send(ctx context.Context, queue string, message Message) (*Result, error) {
	encoded, err := c.encode(ctx, queue, message)
	if err != nil {
		return nil, err
	}
	return c.publisher.send(ctx, queue, encoded, false)
}

// encode returns a copy of a message as the broker gets it, or an error if it is invalid.
func (c *Client) encode(ctx context.Context, queue string, message Message) (*proto.NewMessage, error) {
	headers := make(map[string]string, len(message.Headers))
	for name, value := range message.Headers {
		headers[name] = value
	}
	if c.options.Inject != nil {
		c.options.Inject(ctx, headers)
	}
	message.Headers = headers
	if c.options.Idempotent && message.IdempotencyKey == "" {
		key := make([]byte, 16)
		if _, err := rand.Read(key); err != nil {
			return nil, err
		}
		message.IdempotencyKey = hex.EncodeToString(key)
	}
	if err := checkText("queue", queue); err != nil {
		return nil, err
	}
	return message.encode()
}

// CancelResult tells what became of a cancelled message.
type CancelResult string

const (
	// Cancelled means that the message was removed.
	Cancelled CancelResult = "CANCELLED"

	// InFlight means that a worker has the message and may finish it.
	InFlight CancelResult = "IN_FLIGHT"

	// NotFound means that no message has this name.
	NotFound CancelResult = "NOT_FOUND"
)

// Cancel cancels the message with a name. It is never delivered again, also after a leader change.
func (c *Client) Cancel(ctx context.Context, queue, name string) (CancelResult, error) {
	if err := checkText("queue", queue); err != nil {
		return "", err
	}
	if err := checkText("name", name); err != nil {
		return "", err
	}
	ctx, cancel := context.WithTimeout(ctx, c.options.Timeout)
	defer cancel()
	return c.nodes.cancelMessage(ctx, queue, name)
}

// Close waits until every message that was sent has succeeded or failed, and closes the connections. Calls of Consume
// that are still running abandon their jobs and return ErrClosed, so let them return first. Close may be called again.
func (c *Client) Close() {
	c.publisher.close()
	c.nodes.close()
}
