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
	cell   string
}

// Admin returns the calls that manage jobs, with this client's API key, timeout and failover.
func (c *Client) Admin() Admin {
	return Admin{client: c}
}

// InCell returns the calls for one cell. By default, the request's Tenant chooses the cell.
func (a Admin) InCell(name string) Admin {
	return Admin{client: a.client, cell: name}
}

// InCellOf returns the calls for the cell of a tenant, or of a queue without tenants. It does not filter by tenant.
func (a Admin) InCellOf(tenantOrQueue string) Admin {
	return a.InCell(a.client.cells.of("", tenantOrQueue).name)
}

func (a Admin) choose(request protobuf.Message) (*cell, error) {
	cells := a.client.cells
	for _, each := range cells.all {
		if each.name == a.cell || a.cell == "" && len(cells.all) == 1 {
			return each, nil
		}
	}
	if a.cell != "" {
		return nil, invalid("InCell: the address has no cell %q", a.cell)
	}
	if own, ok := request.(interface{ GetTenant() string }); ok && first(own.GetTenant(), "default") != "default" {
		return cells.of("", own.GetTenant()), nil
	}
	return nil, invalid("the request has no tenant that chooses a cell. Use Admin.InCell or InCellOf")
}

func (a Admin) call(ctx context.Context, name protoreflect.Name, request, response protobuf.Message) error {
	cell, err := a.choose(request)
	if err != nil {
		return err
	}
	shouldRepeat := func(e *Error) bool { return e.Retryable() && (e.Reason != "" || notSent.MatchString(e.message)) }
	options := proto.File_vez_v1_admin_proto.Services().ByName("VezAdmin").Methods().ByName(name).Options()
	if options.(*descriptorpb.MethodOptions).GetIdempotencyLevel() == descriptorpb.MethodOptions_NO_SIDE_EFFECTS {
		shouldRepeat = isHarmless
	}
	err = a.client.call(ctx, cell, "VezAdmin/"+string(name), request, response, shouldRepeat)
	if failure, ok := err.(*Error); ok && failure.Retryable() && !shouldRepeat(failure) {
		return unknown(failure.message)
	}
	return err
}

// DeclareSchedules declares the schedules of an existing queue as a set: up to 1,000 messages with a [UniqueKey], and
// [Cron] or [Every]. Schedules of the previous declaration end unless they are in this one. Those from [Client.Publish]
// are not affected. It requires admin permission for the queue.
func (c *Client) DeclareSchedules(ctx context.Context, queue string, schedules []Message) error {
	parts := map[*cell][]*proto.NewMessage{}
	for i, message := range schedules {
		encoded, err := message.encodeOrdinary(nil)
		if err != nil {
			return err
		}
		if message.queue != queue || encoded.Repeat == nil {
			return invalid("schedules[%d] must be a message for queue %s with Cron or Every", i, queue)
		}
		home := c.cells.of(queue, encoded.Tenant)
		parts[home] = append(parts[home], encoded)
	}
	return c.declareInAll(func(_ int, cell *cell) error {
		request := &proto.DeclareSchedulesRequest{Queue: queue, Schedules: parts[cell]}
		return c.call(ctx, cell, "VezAdmin/DeclareSchedules", request, &proto.DeclareSchedulesResponse{}, isHarmless)
	})
}
