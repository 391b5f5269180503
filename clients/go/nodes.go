package vez

import (
	"context"
	"crypto/tls"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"sync"
	"time"

	"google.golang.org/grpc"
	grpcbackoff "google.golang.org/grpc/backoff"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/metadata"
	protobuf "google.golang.org/protobuf/proto"

	proto "example.com/vez/vezpb"
)

const (
	// A node that has not opened a stream after this time is replaced by another.
	openTime = 5 * time.Second

	// The client clamps the broker's retry delay to this range.
	retryAfterMin = 10 * time.Millisecond
	retryAfterMax = 10 * time.Second
)

// nodes are a cluster's nodes. New calls go to the same node until it fails, then to the next one.
//
// Each node has its own connection, because its certificate must match its own name.
type nodes struct {
	options []grpc.DialOption
	apiKey  string
	logger  Logger
	closed  chan struct{}

	mutex       sync.Mutex
	targets     []string // The current one comes first.
	connections map[string]*grpc.ClientConn
}

func newNodes(addresses, apiKey string, config *tls.Config, logger Logger) (*nodes, error) {
	targets, isSecure, err := parseAddress(addresses)
	if err != nil {
		return nil, err
	}
	// So that clients with the same addresses use all nodes.
	rand.Shuffle(len(targets), func(i, j int) { targets[i], targets[j] = targets[j], targets[i] })
	options := []grpc.DialOption{
		// The broker enforces the size limit; gRPC's default of 4 MiB may be too low.
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(math.MaxInt32)),
		// Without pings, consumers would never notice that the node hangs, or has lost its power or its network.
		grpc.WithKeepaliveParams(keepalive.ClientParameters{
			Time: 10 * time.Second, Timeout: 10 * time.Second, PermitWithoutStream: true,
		}),
		// By default, gRPC waits for up to two minutes before it connects to a restarted node.
		grpc.WithConnectParams(grpc.ConnectParams{
			Backoff:           grpcbackoff.Config{BaseDelay: 100 * time.Millisecond, Multiplier: 2, Jitter: 0.2, MaxDelay: time.Second},
			MinConnectTimeout: openTime,
		}),
	}
	switch {
	case isSecure:
		if config, err = withRootCAs(config, os.Getenv("VEZ_TLS_CA_CERT")); err != nil {
			return nil, err
		}
		options = append(options, grpc.WithTransportCredentials(credentials.NewTLS(config)))
	case config != nil:
		return nil, fmt.Errorf("TLS requires an address that begins with https://, but the address is %s", addresses)
	default:
		options = append(options, grpc.WithTransportCredentials(insecure.NewCredentials()))
		if apiKey != "" && !areLoopback(targets) {
			logger.Warn(fmt.Sprintf("The API key is sent in clear text to %s. Use https:// to protect it", addresses))
		}
	}
	return &nodes{
		options:     options,
		apiKey:      apiKey,
		logger:      logger,
		closed:      make(chan struct{}),
		targets:     targets,
		connections: map[string]*grpc.ClientConn{},
	}, nil
}

// publish opens a stream, and waits for the answer of the broker. The error is retryable unless the API key is invalid.
func (n *nodes) publish() (*stream, *Error) {
	opened := n.open("Publish")
	if opened.messageBytesMax = opened.bytesMax(); opened.messageBytesMax > 0 {
		return opened, nil
	}
	err := opened.receive(&proto.PublishResponse{})
	n.failOver(opened)
	if err == nil || !err.isFatal() && !err.Retryable() {
		return nil, &Error{Code: codes.Unavailable, message: fmt.Sprint("the node rejected the stream: ", err)}
	}
	return nil, err
}

// call makes a unary call, and repeats it after errors for which shouldRepeat holds, until the context ends.
func (n *nodes) call(
	ctx context.Context, method string, request, response protobuf.Message, shouldRepeat func(*Error) bool,
) error {
	if _, err := protobuf.Marshal(request); err != nil {
		return invalid("strings must be valid UTF-8: %v", err)
	}
	for retry := (backoff{}); ; {
		target, connection, err := n.current()
		if err != nil {
			return err
		}
		if err = connection.Invoke(n.authorized(ctx), "/vez.v1."+method, request, response); err == nil {
			return nil
		}
		failure := errorOfCall(err)
		if failure.Code == codes.Unavailable && ctx.Err() == nil {
			n.failOverFrom(target)
		}
		if failure.cause = ctx.Err(); failure.cause != nil || !shouldRepeat(failure) {
			return failure
		}
		select {
		case <-time.After(n.delayAfter(failure, &retry)):
		case <-ctx.Done():
			failure.cause = ctx.Err()
			return failure
		}
	}
}

// delayAfter returns the delay before a call is repeated. It warns once if no broker is available for a second or two.
func (n *nodes) delayAfter(failure *Error, retry *backoff) time.Duration {
	if failure.RetryAfter > 0 {
		return min(max(failure.RetryAfter, retryAfterMin), retryAfterMax)
	}
	delay := retry.next()
	if retry.justReachedMax && failure.Code == codes.Unavailable {
		n.logger.Warn("No broker is available, retrying: " + failure.message)
	}
	return delay
}

// authorized returns a context with the API key.
func (n *nodes) authorized(ctx context.Context) context.Context {
	if n.apiKey == "" {
		return ctx
	}
	return metadata.AppendToOutgoingContext(ctx, "authorization", "Bearer "+n.apiKey)
}

// open starts a stream to the current node. If this fails, receive returns the reason.
func (n *nodes) open(method string) *stream {
	ctx, cancel := context.WithCancel(n.authorized(context.Background()))
	target, connection, err := n.current()
	opened := &stream{
		target: target,
		cancel: cancel,
		timer:  time.AfterFunc(openTime, cancel),
		err:    err,
	}
	if opened.err == nil {
		description := &grpc.StreamDesc{ServerStreams: true, ClientStreams: true}
		opened.call, opened.err = connection.NewStream(ctx, description, "/vez.v1.VezService/"+method)
	}
	return opened
}

// current returns the node that gets new calls. It connects with the first one.
func (n *nodes) current() (target string, connection *grpc.ClientConn, err error) {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	target = n.targets[0]
	if isClosed(n.closed) {
		return target, nil, ErrClosed
	}
	if n.connections[target] == nil {
		if connection, err = grpc.NewClient("dns:///"+target, n.options...); err != nil {
			return target, nil, err
		}
		n.connections[target] = connection
	}
	return target, n.connections[target], nil
}

// failOver lets new calls go to another node.
func (n *nodes) failOver(failed *stream) {
	n.failOverFrom(failed.target)
}

func (n *nodes) failOverFrom(target string) {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	if n.targets[0] == target {
		n.targets = append(n.targets[1:], target)
	}
}

func (n *nodes) close() {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	if !isClosed(n.closed) {
		close(n.closed)
		for _, connection := range n.connections {
			connection.Close()
		}
	}
}

func isClosed(channel <-chan struct{}) bool {
	select {
	case <-channel:
		return true
	default:
		return false
	}
}
