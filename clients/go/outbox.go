package vez

import (
	"context"

	protobuf "google.golang.org/protobuf/proto"
)

// OutboxRow is a message as a row of the table vez_outbox, which "vez relay" publishes. No field is nil. Insert the row in your own
// transaction:
//
//	INSERT INTO vez_outbox (queue, tenant, type, payload, options) VALUES ($1, $2, $3, $4, $5)
type OutboxRow struct {
	// Tenant and Type are empty if the message has none.
	Queue, Tenant, Type string

	// Options contains all other fields, as an encoded vez.v1.NewMessage. A delay counts from the insert.
	Payload, Options []byte
}

// OutboxRow validates the message, and returns its row for the outbox. To continue a trace, use [Client.OutboxRow].
func (m Message) OutboxRow() (OutboxRow, error) {
	return m.outboxRow(nil)
}

// OutboxRow is like [Message.OutboxRow], but adds the client's headers for this context. It does not contact the broker.
func (c *Client) OutboxRow(ctx context.Context, message Message) (OutboxRow, error) {
	return message.outboxRow(c.injector(ctx))
}

func (m Message) outboxRow(inject func(headers map[string]string)) (OutboxRow, error) {
	encoded, err := m.encodeOrdinary(inject)
	if err != nil {
		return OutboxRow{}, err
	}
	row := OutboxRow{Queue: m.queue, Tenant: encoded.Tenant, Type: encoded.Type, Payload: append([]byte{}, encoded.Payload...)}
	encoded.Tenant, encoded.Type, encoded.Payload = "", "", nil
	row.Options, err = protobuf.MarshalOptions{}.MarshalAppend([]byte{}, encoded)
	return row, err
}
