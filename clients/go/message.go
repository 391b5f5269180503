package vez

import (
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"math"
	"reflect"
	"strings"
	"time"
	"unicode/utf8"

	"example.com/vez/internal/proto"
)

const (
	headersMax   = 128
	limitsMax    = 16
	nameBytesMax = 128
	week         = 7 * 24 * time.Hour
	tenYears     = 3_650 * 24 * time.Hour
)

// Message is a payload with its options, for PublishAll and Batch. The zero value is an empty message.
type Message struct {
	payload any
	options []Option
}

// NewMessage returns a message for PublishAll or Batch. Publish describes the arguments.
func NewMessage(payload any, options ...Option) Message {
	return Message{payload, append([]Option(nil), options...)}
}

// Option is a property of a message, such as Tenant or Delay. All strings must be valid UTF-8. An invalid value makes the
// call that publishes the message fail with the reason INVALID_ARGUMENT.
type Option struct {
	apply func(*proto.NewMessage) error
}

// Tenant says whose message it is, in up to 128 bytes. Tenants take turns, and can have limits of their own.
func Tenant(tenant string) Option {
	return text("Tenant", tenant, func(m *proto.NewMessage) { m.Tenant = tenant })
}

// Limit says how much the message takes from a shared limit, 1 to 1,000,000,000. The queue's Settings.SharedLimits must
// allow the name. A message can have 16 such options.
func Limit(name string, amount int) Option {
	return Option{func(m *proto.NewMessage) error {
		if amount < 1 || amount > amountMax {
			return invalid("Limit amount must be from 1 to %d for %.40q, but is %d", amountMax, name, amount)
		}
		if m.Limits == nil {
			m.Limits = map[string]uint32{}
		}
		if m.Limits[name] = uint32(amount); len(m.Limits) > limitsMax {
			return invalid("Limit can name at most %d shared limits per message", limitsMax)
		}
		return checkText("Limit", name)
	}}
}

// Header adds a header. A message can have 128.
func Header(name, value string) Option {
	return Headers(map[string]string{name: value})
}

// Headers adds several headers.
func Headers(headers map[string]string) Option {
	return Option{func(m *proto.NewMessage) error {
		for name, value := range headers {
			m.Headers[name] = value
		}
		return nil
	}}
}

// IdempotencyKey has up to 128 bytes. If the queue has accepted a message of the same tenant with this key within the last
// 10 minutes, or still contains it, the broker returns the ID of that message and discards the new one.
func IdempotencyKey(key string) Option {
	return text("IdempotencyKey", key, func(m *proto.NewMessage) { m.IdempotencyKey = key })
}

// Name names the message for Client.Cancel, in up to 128 bytes. If the tenant already has a pending or scheduled message
// with this name, the new message replaces it.
func Name(name string) Option {
	return text("Name", name, func(m *proto.NewMessage) { m.Name = name })
}

// Delay postpones the delivery by up to ten years. A negative delay counts as 0. By default, the queue decides.
//
// A positive delay below a millisecond, such as the bare number 5, is treated as a missing unit and is an error. So pass
// a computed delay through Truncate(time.Millisecond), or use At.
func Delay(delay time.Duration) Option {
	return Option{func(m *proto.NewMessage) error {
		m.DelayMs = pointer(millis(max(delay, 0)))
		return firstError(checkDuration("Delay", max(delay, 0)), checkUnit("Delay", max(delay, 0)))
	}}
}

// At postpones the delivery until a time on this machine's clock. A time in the past means now.
func At(due time.Time) Option {
	return Option{func(m *proto.NewMessage) error {
		delay := max(time.Until(due), 0)
		m.DelayMs = pointer(millis(delay))
		return checkDuration("At", delay)
	}}
}

// TTL removes the message if it has not been delivered this long after its delay has ended: 1ms to ten years, or 0 for
// never. By default, the queue decides.
func TTL(ttl time.Duration) Option {
	return duration("TTL", ttl, func(m *proto.NewMessage) { m.TtlMs = pointer(millis(ttl)) })
}

// MaxDelay bounds the delay of messages that replace each other by Name: it ends this long after the first of them was
// accepted, at the latest. The range is 1ms to ten years, or 0 for no bound.
func MaxDelay(delay time.Duration) Option {
	return duration("MaxDelay", delay, func(m *proto.NewMessage) { m.MaxDelayMs = millis(delay) })
}

// Lane puts the message into a lane of its tenant, in up to 128 bytes. Lanes take turns, and have the limits Settings.PerLane.
func Lane(lane string) Option {
	return text("Lane", lane, func(m *proto.NewMessage) { m.Lane = lane })
}

// Keep sets how long Client.Lookup returns the outcome and the result after the job has ended, up to 7 days. Progress
// also requires it. Without a Name and an IdempotencyKey, the message gets a random name.
func Keep(keep time.Duration) Option {
	return Option{func(m *proto.NewMessage) error {
		if m.KeepMs = millis(keep); keep > week {
			return invalid("Keep must be at most 7 days, but is %s", keep)
		}
		return checkUnit("Keep", keep)
	}}
}

// Every makes the message a schedule with an interval of at least a second. A schedule needs a Name.
func Every(interval time.Duration) Option {
	return Option{func(m *proto.NewMessage) error {
		return firstError(checkSecond("Every", interval), setRepeat(m, &proto.Repeat{EveryMs: millis(interval)}))
	}}
}

// Cron makes the message a schedule with a cron expression of five fields, in a time zone such as "Europe/Berlin". An empty
// zone is UTC. A schedule needs a Name.
func Cron(expression, zone string) Option {
	return Option{func(m *proto.NewMessage) error {
		repeat := &proto.Repeat{Cron: expression, Zone: zone}
		return firstError(checkText("Cron", expression), checkText("Cron", zone), setRepeat(m, repeat))
	}}
}

// BatchTimeout is for the follow-up of a batch, which becomes a dead letter if the batch has not ended after this time. It is
// at least a second, and 7 days by default.
func BatchTimeout(timeout time.Duration) Option {
	return Option{func(m *proto.NewMessage) error {
		m.BatchTimeoutMs = millis(timeout)
		return checkSecond("BatchTimeout", timeout)
	}}
}

func setRepeat(message *proto.NewMessage, repeat *proto.Repeat) error {
	if message.Repeat != nil {
		return invalid("Every and Cron cannot be combined or repeated")
	}
	message.Repeat = repeat
	return nil
}

func text(field, value string, set func(*proto.NewMessage)) Option {
	return Option{func(m *proto.NewMessage) error {
		if set(m); len(value) > nameBytesMax {
			return invalid("%s must be at most %d bytes, but is %d", field, nameBytesMax, len(value))
		}
		return checkText(field, value)
	}}
}

func duration(field string, value time.Duration, set func(*proto.NewMessage)) Option {
	return Option{func(m *proto.NewMessage) error {
		set(m)
		return firstError(checkDuration(field, value), checkUnit(field, value))
	}}
}

// flattened unwraps a payload that is itself a Message. The outer options replace the inner ones.
func (m Message) flattened() Message {
	if inner, ok := m.payload.(Message); ok {
		return Message{inner.payload, m.options}.withShared(inner.options).flattened()
	}
	return m
}

func (m Message) apply(encoded *proto.NewMessage) error {
	for _, option := range m.options {
		if option.apply == nil {
			continue // The zero value is for options that apply only under a condition.
		}
		if err := option.apply(encoded); err != nil {
			return err
		}
	}
	return nil
}

// encode returns a copy of the message as the broker gets it. It calls inject, if there is one, with the headers.
func (m Message) encode(inject func(headers map[string]string)) (*proto.NewMessage, error) {
	m = m.flattened()
	encoded := &proto.NewMessage{Headers: map[string]string{}}
	if err := m.apply(encoded); err != nil {
		return nil, err
	}
	if err := setPayload(encoded, m.payload); err != nil {
		return nil, err
	}
	if inject != nil {
		inject(encoded.Headers)
	}
	if len(encoded.Headers) > headersMax {
		return nil, invalid("Headers must have at most %d entries, but has %d", headersMax, len(encoded.Headers))
	}
	for name, value := range encoded.Headers {
		if !utf8.ValidString(name) || !utf8.ValidString(value) {
			return nil, invalid("Headers must be valid UTF-8, but contains %.40q: %.40q", name, value)
		}
	}
	if encoded.KeepMs > 0 && encoded.Name == "" && encoded.IdempotencyKey == "" {
		encoded.Name = randomText()
	}
	if encoded.Name == "" && (encoded.KeepMs > 0 || encoded.Repeat != nil) {
		return nil, invalid("Name is required for a schedule, and for a message with both Keep and IdempotencyKey")
	}
	return encoded, nil
}

// encodeOrdinary is encode for a message that must not open a batch, because nothing would close it.
func (m Message) encodeOrdinary(inject func(headers map[string]string)) (*proto.NewMessage, error) {
	encoded, err := m.encode(inject)
	if encoded.GetBatchTimeoutMs() > 0 {
		return nil, invalid("BatchTimeout is only valid for the follow-up of Client.Batch or Job.Batch")
	}
	return encoded, err
}

// encodeFollowUp is encode for the message that opens a batch.
func (m Message) encodeFollowUp(inject func(headers map[string]string)) (*proto.NewMessage, error) {
	encoded, err := m.withShared([]Option{BatchTimeout(week)}).encode(inject)
	if err != nil {
		return nil, err
	}
	if encoded.IdempotencyKey != "" {
		return nil, invalid("IdempotencyKey is not allowed for a batch. Use Name, so that a new batch replaces the old one")
	}
	encoded.Name = first(encoded.Name, randomText())
	return encoded, nil
}

// withShared adds options that the message's own options replace.
func (m Message) withShared(shared []Option) Message {
	return Message{m.payload, append(append([]Option(nil), shared...), m.options...)}
}

// within gives a message the tenant of its job or batch, and makes it a member.
func within(tenant string, message *proto.NewMessage, batch *proto.BatchRef) error {
	if message.Tenant != "" && message.Tenant != tenant {
		return invalid("Tenant must be %q, the tenant of the job or batch, but is %q", tenant, message.Tenant)
	}
	message.Tenant, message.Batch = tenant, batch
	return nil
}

func randomText() string {
	random := make([]byte, 16)
	if _, err := rand.Read(random); err != nil {
		panic(err) // As rand.Read itself does since Go 1.24.
	}
	return hex.EncodeToString(random)
}

func toJSON(field string, value any, bytesMax int) ([]byte, error) {
	encoded, err := json.Marshal(value)
	switch {
	case err != nil:
		return nil, invalid("%s: cannot encode a %T as JSON: %v", field, value, err)
	case string(encoded) == "{}" && hasOnlyUnexportedFields(value):
		return nil, invalid("%s must have exported fields; JSON would omit every field of %T", field, value)
	case len(encoded) > bytesMax:
		return nil, invalid("%s must be at most %d bytes of JSON, but is %d", field, bytesMax, len(encoded))
	}
	return encoded, nil
}

func setPayload(message *proto.NewMessage, payload any) (err error) {
	switch known := payload.(type) {
	case nil:
		return nil
	case []byte:
		message.Payload = append([]byte(nil), known...)
		return nil
	case string:
		message.Payload = []byte(known)
		return nil
	case Option, []Option, []Message:
		return invalid("payload must be bytes, a string or a JSON-serializable value, not a %T", payload)
	}
	if message.Payload, err = toJSON("payload", payload, math.MaxInt); err != nil {
		return err
	}
	for name := range message.Headers {
		if strings.EqualFold(name, "content-type") {
			return nil
		}
	}
	message.Headers["content-type"] = "application/json"
	return nil
}

func hasOnlyUnexportedFields(payload any) bool {
	value := reflect.Indirect(reflect.ValueOf(payload))
	if _, isCustom := payload.(json.Marshaler); isCustom || value.Kind() != reflect.Struct {
		return false
	}
	for _, field := range reflect.VisibleFields(value.Type()) {
		if field.IsExported() {
			return false
		}
	}
	return value.NumField() > 0
}

func checkDuration(field string, duration time.Duration) error {
	if duration < 0 || duration > tenYears {
		return invalid("%s must be from 0 to ten years, but is %s", field, duration)
	}
	return nil
}

func checkSecond(field string, duration time.Duration) error {
	if duration < time.Second || duration > tenYears {
		return invalid("%s must be from 1 second to ten years, such as 5 * time.Minute, but is %s", field, duration)
	}
	return nil
}

// checkUnit rejects a number without a unit, such as 60, which Go takes for nanoseconds.
func checkUnit(field string, duration time.Duration) error {
	if duration < 0 || 0 < duration && duration < time.Millisecond {
		return invalid("%s must be 0 or at least 1ms, such as 30 * time.Second, but is %s", field, duration)
	}
	return nil
}

// millis rounds up, so that a message is never early.
func millis(duration time.Duration) uint64 {
	return uint64((duration + time.Millisecond - 1) / time.Millisecond)
}
