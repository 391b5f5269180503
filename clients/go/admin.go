package vez

import (
	"context"
	"regexp"

	protobuf "google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"

	proto "example.com/vez/vezpb"
)

// Only gRPC's text shows that a request never left this process.
var notSent = regexp.MustCompile(`Error while dialing|name resolver error`)

// Admin has a method for each call of the service VezAdmin; see docs/guides/managing-jobs.md. A change is never executed twice:
// after a broken connection, the [Error] has the reason OUTCOME_UNKNOWN.
type Admin struct {
	client *Client
}

// Admin returns the calls that manage jobs, with this client's API key, timeout and failover.
func (c *Client) Admin() Admin {
	return Admin{client: c}
}

func (a Admin) call(ctx context.Context, name protoreflect.Name, request, response protobuf.Message) error {
	shouldRepeat := func(e *Error) bool { return e.Retryable() && (e.Reason != "" || notSent.MatchString(e.message)) }
	options := proto.File_vez_v1_admin_proto.Services().ByName("VezAdmin").Methods().ByName(name).Options()
	if options.(*descriptorpb.MethodOptions).GetIdempotencyLevel() == descriptorpb.MethodOptions_NO_SIDE_EFFECTS {
		shouldRepeat = isTransient
	}
	err := a.client.call(ctx, "VezAdmin/"+string(name), request, response, shouldRepeat)
	if failure, ok := err.(*Error); ok && failure.Retryable() && !shouldRepeat(failure) {
		return unknown(failure.message)
	}
	return err
}
