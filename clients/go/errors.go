package vez

import (
	"errors"
	"fmt"
	"time"
	"unicode/utf8"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/reflect/protoreflect"

	proto "example.com/vez/vezpb"
)

const (
	outcomeUnknown = "OUTCOME_UNKNOWN"

	// The broker has lower limits for some texts.
	textBytesMax = 1_024
)

// ErrClosed is returned by the methods of a client that is closed.
var ErrClosed = errors.New("the client is closed")

// These errors match an Error with the corresponding Reason. Test for them with errors.Is.
var (
	ErrUniqueKeyConflict = errors.New("an unfinished message holds the unique key")
	ErrBatchClosed       = errors.New("the batch is no longer open")
)

// Error describes a call that failed, or whose outcome is unknown. The methods of a client return it as *Error, or else
// [ErrClosed] or the error of a context.
type Error struct {
	// Code is the gRPC status code, such as codes.NotFound.
	Code codes.Code

	// Reason is the broker's reason, such as QUEUE_NOT_FOUND or OUTCOME_UNKNOWN (vez.v1.ErrorReason). It is empty if the
	// broker gave none, for example because it could not be reached. A worker has two reasons of its own, with the
	// code Aborted: HANDLERS_HUNG and WORKER_STALLED (see Client.Health).
	Reason string

	// RetryAfter is how long to wait before repeating the call, 0 if the broker gives no such advice.
	RetryAfter time.Duration

	message     string
	cause       error
	isRetryable bool // Whether the broker says so.
}

// Error returns a description for people.
func (e *Error) Error() string {
	return e.message
}

// Unwrap returns the error of the context or of a payload's Validate method if that has ended the call, otherwise nil.
func (e *Error) Unwrap() error {
	return e.cause
}

// Is lets errors.Is recognize [ErrUniqueKeyConflict] and [ErrBatchClosed].
func (e *Error) Is(target error) bool {
	return target == ErrUniqueKeyConflict && e.Reason == "UNIQUE_KEY_CONFLICT" || target == ErrBatchClosed && e.Reason == "BATCH_CLOSED"
}

// Retryable returns whether the request was certainly not executed, and a retry may succeed.
func (e *Error) Retryable() bool {
	return e.isRetryable || e.Code == codes.Unavailable && e.Reason == ""
}

// isTransient returns whether a call that may safely be executed twice should be repeated.
func isTransient(e *Error) bool {
	return e.Retryable() || e.Reason == outcomeUnknown
}

// isFatal returns whether any stream would end with the same error.
func (e *Error) isFatal() bool {
	return e.Code == codes.Unauthenticated || e.Code == codes.PermissionDenied || e.Code == codes.Unimplemented
}

func invalid(format string, values ...interface{}) *Error {
	return &Error{Code: codes.InvalidArgument, Reason: "INVALID_ARGUMENT", message: fmt.Sprintf(format, values...)}
}

// checkText checks a name or key. One that protobuf cannot encode, or the broker cannot read, would end the stream that
// other messages use too.
func checkText(field, text string) error {
	if len(text) > textBytesMax {
		return invalid("%s must be at most %d bytes, but is %d", field, textBytesMax, len(text))
	}
	if !utf8.ValidString(text) {
		return invalid("%s must be valid UTF-8, but is %.40q", field, text)
	}
	return nil
}

func firstError(errs ...error) error {
	for _, err := range errs {
		if err != nil {
			return err
		}
	}
	return nil
}

func unknown(why string) *Error {
	return &Error{
		Code:    codes.Unavailable,
		Reason:  outcomeUnknown,
		message: "outcome unknown; the request may have been executed: " + why,
	}
}

// invalidResponse returns the error for a response that breaks the protocol.
func invalidResponse(what string) *Error {
	return &Error{
		Code:    codes.Internal,
		message: "the broker sent an invalid response (" + what + "). Check its version",
	}
}

// isKnown returns whether a value of the protocol's enums has a name and a meaning.
func isKnown(value protoreflect.Enum) bool {
	return value.Number() != 0 && value.Descriptor().Values().ByNumber(value.Number()) != nil
}

// durationOf converts milliseconds from the broker, without an overflow.
func durationOf(millis uint64) time.Duration {
	return time.Duration(min(millis, uint64(tenYears/time.Millisecond))) * time.Millisecond
}

// errorOfFailure converts the failure of one message.
func errorOfFailure(failure *proto.Failure) *Error {
	return &Error{
		Code:        codes.Code(failure.GetCode()),
		Reason:      failure.GetReason(),
		RetryAfter:  durationOf(failure.GetRetryAfterMs()),
		message:     failure.GetMessage(),
		isRetryable: failure.GetRetryable(),
	}
}

// errorOfCall converts the error with which a stream has ended.
func errorOfCall(err error) *Error {
	described := status.Convert(err)
	converted := &Error{Code: described.Code(), message: described.Message()}
	for _, detail := range described.Details() {
		switch known := detail.(type) {
		case *errdetails.ErrorInfo:
			converted.Reason, converted.isRetryable = known.Reason, known.Metadata["retryable"] == "true"
		case *errdetails.RetryInfo:
			converted.RetryAfter = max(known.RetryDelay.AsDuration(), 0)
		}
	}
	switch converted.Code {
	case codes.Canceled: // By this client.
		converted.Code = codes.Unavailable
		converted.message = "the node is not responding"
	case codes.OK, codes.Unknown: // Depending on when a connection breaks, the error has no status.
		converted.Code = codes.Unavailable
	}
	return converted
}
