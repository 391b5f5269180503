package vez

import (
	"cmp"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"math"
	"reflect"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"example.com/vez/internal/exact"
	proto "example.com/vez/vezpb"
)

const (
	headersMax   = 128
	limitsMax    = 16
	delaysMax    = 16
	nameBytesMax = 128
	week         = 7 * 24 * time.Hour
	tenYears     = 3_650 * 24 * time.Hour
)

// Message is a payload with its queue and options. Create one with [JobType.Message] or [NewMessage]. It can be published
// repeatedly.
type Message struct {
	queue, jobType    string
	payload           any
	defaults, options []Option
	err               error
}

// NewMessage returns an untyped message. A payload of type []byte or string is sent unchanged, and nil is an empty payload.
// Anything else is encoded with encoding/json when the message is published, and gets the header content-type.
func NewMessage(queue string, payload any, options ...Option) Message {
	return Message{queue: queue, payload: payload, options: slices.Clone(options)}
}

// draft is a message whose options are being applied.
type draft struct {
	*proto.NewMessage
	jitterMs, catchUpMs uint64 // Separate from Repeat, because their options may precede Cron or Every.
}

func (m Message) draft() (*draft, error) {
	encoded := &draft{NewMessage: &proto.NewMessage{Headers: map[string]string{}, Type: m.jobType}}
	for _, option := range slices.Concat(m.defaults, m.options) {
		if option.apply == nil {
			continue // The zero value is for options that apply only under a condition.
		}
		if err := option.apply(encoded); err != nil {
			return nil, err
		}
	}
	if encoded.Repeat != nil {
		encoded.Repeat.JitterMs, encoded.Repeat.CatchUpMs = encoded.jitterMs, encoded.catchUpMs
	}
	if m.jobType != "" && encoded.Type != m.jobType {
		return nil, invalid("Type cannot change the job type %s. Use NewMessage", m.jobType)
	}
	return encoded, firstError(m.err, m.fitDefaults(encoded))
}

// fitDefaults removes the defaults that a schedule or follow-up cannot have.
func (m Message) fitDefaults(encoded *draft) error {
	if len(m.defaults) == 0 {
		return nil
	}
	own, err := Message{options: m.options}.draft()
	switch {
	case err != nil:
		return err
	case own.Repeat != nil:
		encoded.DelayMs, encoded.MaxDelayMs, encoded.KeepMs = own.DelayMs, own.MaxDelayMs, own.KeepMs
		encoded.OnConflict = own.OnConflict
	case encoded.BatchTimeoutMs > 0:
		encoded.DelayMs, encoded.MaxDelayMs, encoded.TtlMs = own.DelayMs, own.MaxDelayMs, own.TtlMs
		if encoded.OnConflict == proto.OnConflict_ON_CONFLICT_REPLACE {
			encoded.OnConflict = own.OnConflict
		}
	}
	return nil
}

// check repeats rules of the broker, which a unit test would otherwise miss, and a job would learn only after its work.
func (m *draft) check() error {
	switch {
	case m.UniqueKey == "" && (m.Repeat != nil || m.OnConflict != proto.OnConflict_ON_CONFLICT_FAIL):
		return invalid("UniqueKey is required for a schedule, and for OnConflict")
	case m.MaxDelayMs > 0 && m.OnConflict != proto.OnConflict_ON_CONFLICT_REPLACE:
		return invalid("MaxDelay requires UniqueKey and OnConflict(Replace)")
	case m.Repeat != nil && m.OnConflict == proto.OnConflict_ON_CONFLICT_SKIP:
		return invalid("OnConflict(Skip) is not allowed for a schedule, which always updates the existing one")
	case m.jitterMs > 0 && m.Repeat == nil:
		return invalid("Jitter is only for a schedule. Add Cron or Every")
	case m.catchUpMs > 0 && m.Repeat == nil:
		return invalid("CatchUp is only for a schedule. Add Cron or Every")
	case m.Repeat.GetEveryMs() > 0 && m.jitterMs > m.Repeat.EveryMs:
		return invalid("Jitter must be at most the interval, but is %s", durationOf(m.jitterMs))
	}
	return nil
}

// encode returns a copy of the message as the broker gets it. It calls inject, if there is one, with the headers.
func (m Message) encode(inject func(headers map[string]string)) (*proto.NewMessage, error) {
	encoded, err := m.draft()
	if err != nil {
		return nil, err
	}
	if m.queue == "" {
		return nil, invalid("the message has no queue. Create it with JobType.Message or NewMessage")
	}
	if err := firstError(checkText("queue", m.queue), encoded.check(), setPayload(encoded.NewMessage, m.payload)); err != nil {
		return nil, err
	}
	if inject != nil && encoded.Repeat == nil { // A schedule outlives its context.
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
	return encoded.NewMessage, nil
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
	m.defaults = append([]Option{BatchTimeout(week)}, m.defaults...)
	encoded, err := m.encode(inject)
	if err != nil {
		return nil, err
	}
	if encoded.IdempotencyKey != "" || encoded.OnConflict == proto.OnConflict_ON_CONFLICT_REPLACE {
		return nil, invalid("IdempotencyKey and OnConflict(Replace) are not allowed for a batch. Use UniqueKey with Fail or Skip")
	}
	encoded.UniqueKey = cmp.Or(encoded.UniqueKey, randomText())
	return encoded, nil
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
	encoded, err := exact.Marshal(value)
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
	case Option, []Option, Message, []Message:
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
	value := reflect.ValueOf(payload)
	for value.Kind() == reflect.Pointer || value.Kind() == reflect.Interface {
		payload, value = value.Interface(), value.Elem()
	}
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

// checkRetryDelays accepts nil, which means that the delays are not set.
func checkRetryDelays(delays []time.Duration) error {
	if delays != nil && (len(delays) == 0 || len(delays) > delaysMax || slices.Max(delays) > week) {
		return invalid("RetryDelays must have 1 to %d delays of at most 7 days, but is %v. To retry at once, use {0}", delaysMax, delays)
	}
	for _, delay := range delays {
		if err := checkUnit("RetryDelays", delay); err != nil {
			return err
		}
	}
	return nil
}

// millis rounds up, so that a message is never early.
func millis(duration time.Duration) uint64 {
	return uint64((duration + time.Millisecond - 1) / time.Millisecond)
}
