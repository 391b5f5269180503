package vez

import (
	"context"
	"strconv"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
)

const defaultMessageBytes = 4 * 1024 * 1024

// stream is a bidirectional streaming call.
type stream struct {
	target string
	call   grpc.ClientStream
	cancel context.CancelFunc
	timer  *time.Timer // Gives the node up if it does not answer.
	err    error       // Why the stream has ended.

	messageBytesMax int // Only known for publishing.
}

// bytesMax waits for the broker's size limit, which it sends as soon as the stream is open. It returns the broker's default
// if the header is invalid, and 0 if the stream has ended.
func (s *stream) bytesMax() int {
	defer s.timer.Stop()
	var headers metadata.MD
	if s.err == nil {
		headers, s.err = s.call.Header()
	}
	if len(headers) == 0 {
		return 0
	}
	if stated, err := strconv.Atoi(strings.Join(headers.Get("vez-max-message-bytes"), ",")); err == nil && stated >= 1_000 {
		return stated
	}
	return defaultMessageBytes
}

// receive waits for the next response. It returns an error if the stream has ended.
func (s *stream) receive(response interface{}) *Error {
	if s.err == nil {
		s.err = s.call.RecvMsg(response)
	}
	if s.err == nil {
		return nil
	}
	s.cancel()
	return errorOfCall(s.err)
}
