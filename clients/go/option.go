package vez

import (
	"strings"
	"time"
	"unicode"

	proto "example.com/vez/vezpb"
)

// Option is a property of a message, such as [Tenant] or [Delay]. All strings must be valid UTF-8. An invalid value makes the
// call that publishes the message fail with the reason INVALID_ARGUMENT.
type Option struct {
	apply func(*draft) error
}

// Tenant says whose message it is, in up to 128 bytes. Tenants take turns, and can have limits of their own.
func Tenant(tenant string) Option {
	return text("Tenant", tenant, func(m *draft) { m.Tenant = tenant })
}

// Limit says how much the message takes from a shared limit, 1 to 1,000,000,000. The queue's Settings.SharedLimits must
// allow the name. A message can have 16 such options.
func Limit(name string, amount int) Option {
	return Option{func(m *draft) error {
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
	return Option{func(m *draft) error {
		for name, value := range headers {
			m.Headers[name] = value
		}
		return nil
	}}
}

// IdempotencyKey has up to 128 bytes. If the queue has accepted a message of the same tenant with this key within the last
// 10 minutes, or still contains it, the broker returns the ID of that message and discards the new one.
func IdempotencyKey(key string) Option {
	return text("IdempotencyKey", key, func(m *draft) { m.IdempotencyKey = key })
}

// UniqueKey identifies unfinished work within its queue and tenant, in up to 128 bytes. While another message holds the
// key, publishing fails with [ErrUniqueKeyConflict]; see [OnConflict]. To say what kind of job a message is, use a
// [JobType] instead.
func UniqueKey(key string) Option {
	return text("UniqueKey", key, func(m *draft) { m.UniqueKey = key })
}

// ConflictPolicy is the argument of [OnConflict].
type ConflictPolicy string

// A job only skips or replaces a job of its own type, and never a schedule or a batch. A schedule always updates a schedule.
const (
	Fail    ConflictPolicy = "fail"    // Returns ErrUniqueKeyConflict. This is the default.
	Skip    ConflictPolicy = "skip"    // Keeps the existing message. Not for schedules.
	Replace ConflictPolicy = "replace" // Replaces the existing message, and waits for it if it is running. Not for batches.
)

// OnConflict says what happens if another message holds the [UniqueKey]. Published.Status reports the outcome.
func OnConflict(policy ConflictPolicy) Option {
	return Option{func(m *draft) error {
		number, ok := proto.OnConflict_value["ON_CONFLICT_"+strings.ToUpper(string(policy))]
		if m.OnConflict = proto.OnConflict(number); !ok {
			return invalid("OnConflict must be Fail, Skip or Replace, but is %.40q", policy)
		}
		return nil
	}}
}

// WithHandle says whether [Client.Lookup] and [Client.Cancel] can find the message by its ID. That costs throughput, so the
// default is false. [Keep] and [UniqueKey] imply true.
func WithHandle(enabled bool) Option {
	return Option{func(m *draft) error {
		m.Handle = enabled
		return nil
	}}
}

// Type sets the job type of an untyped message, in up to 128 bytes without whitespace, control characters or brackets.
func Type(name string) Option {
	return Option{func(m *draft) error {
		if strings.ContainsAny(name, "[]") || strings.ContainsFunc(name, unicode.IsSpace) || strings.ContainsFunc(name, unicode.IsControl) {
			return invalid("a job type cannot contain whitespace, control characters or brackets, but is %.40q", name)
		}
		return text("a job type", name, func(m *draft) { m.Type = name }).apply(m)
	}}
}

// Delay postpones the delivery by up to ten years. A negative delay counts as 0. By default, the queue decides.
//
// A positive delay below a millisecond, such as the bare number 5, is treated as a missing unit and is an error. So pass
// a computed delay through Truncate(time.Millisecond), or use [At].
func Delay(delay time.Duration) Option {
	return Option{func(m *draft) error {
		m.DelayMs = pointer(millis(max(delay, 0)))
		return firstError(checkDuration("Delay", max(delay, 0)), checkUnit("Delay", max(delay, 0)))
	}}
}

// At postpones the delivery until a time on this machine's clock. A time in the past means now.
func At(due time.Time) Option {
	return Option{func(m *draft) error {
		delay := max(time.Until(due), 0)
		m.DelayMs = pointer(millis(delay))
		return checkDuration("At", delay)
	}}
}

// TTL removes the message if it has not been delivered this long after its delay has ended: 1ms to ten years, or 0 for
// never. By default, the queue decides.
func TTL(ttl time.Duration) Option {
	return duration("TTL", ttl, func(m *draft) { m.TtlMs = pointer(millis(ttl)) })
}

// MaxDelay bounds the delay of messages with OnConflict(Replace): it ends this long after the first of them was
// accepted, at the latest. The range is 1ms to ten years, or 0 for no bound.
func MaxDelay(delay time.Duration) Option {
	return duration("MaxDelay", delay, func(m *draft) { m.MaxDelayMs = millis(delay) })
}

// Lane puts the message into a lane of its tenant, in up to 128 bytes. Lanes take turns, and have the limits Settings.PerLane.
// The messages of [Job.Chain] and [Job.Batch] inherit the job's lane by default; an empty lane means none.
func Lane(lane string) Option {
	return text("Lane", lane, func(m *draft) { m.Lane = &lane })
}

// Keep sets how long [Client.Lookup] returns the outcome and the result after the job has ended, up to 7 days. Progress
// also requires it. It implies WithHandle(true).
func Keep(keep time.Duration) Option {
	return Option{func(m *draft) error {
		if m.KeepMs = millis(keep); keep > week {
			return invalid("Keep must be at most 7 days, but is %s", keep)
		}
		return checkUnit("Keep", keep)
	}}
}

// Every makes the message a schedule with an interval of at least a second. A schedule needs a [UniqueKey].
func Every(interval time.Duration) Option {
	return Option{func(m *draft) error {
		return firstError(checkSecond("Every", interval), setRepeat(m, &proto.Repeat{EveryMs: millis(interval)}))
	}}
}

// Cron makes the message a schedule with a cron expression of five fields, in a time zone such as "Europe/Berlin". An empty
// zone is UTC. A schedule needs a [UniqueKey].
func Cron(expression, zone string) Option {
	return Option{func(m *draft) error {
		repeat := &proto.Repeat{Cron: expression, Zone: zone}
		return firstError(checkText("Cron", expression), checkText("Cron", zone), setRepeat(m, repeat))
	}}
}

// Jitter delays each run of a schedule by a fixed offset below this duration, so that many schedules are not due at once.
// It is at most a day, and at most the interval between runs; 0 means none.
func Jitter(jitter time.Duration) Option {
	return Option{func(m *draft) error {
		if m.jitterMs = millis(jitter); jitter > 24*time.Hour {
			return invalid("Jitter must be at most a day, but is %s", jitter)
		}
		return firstError(checkDuration("Jitter", jitter), checkUnit("Jitter", jitter))
	}}
}

// CatchUp lets a schedule make up for the runs that it has missed within this time, in order and one at a time. By default,
// an outage leaves one run.
func CatchUp(window time.Duration) Option {
	return duration("CatchUp", window, func(m *draft) { m.catchUpMs = millis(window) })
}

// BatchTimeout is for the follow-up of a batch. If the open batch gets no new member for this time, its members are cancelled,
// and the follow-up becomes a dead letter. It is at least a second, and 7 days by default.
func BatchTimeout(timeout time.Duration) Option {
	return Option{func(m *draft) error {
		m.BatchTimeoutMs = millis(timeout)
		return checkSecond("BatchTimeout", timeout)
	}}
}

func setRepeat(message *draft, repeat *proto.Repeat) error {
	if message.Repeat != nil {
		return invalid("Every and Cron cannot be combined or repeated")
	}
	message.Repeat = repeat
	return nil
}

func text(field, value string, set func(*draft)) Option {
	return Option{func(m *draft) error {
		if set(m); len(value) > nameBytesMax {
			return invalid("%s must be at most %d bytes, but is %d", field, nameBytesMax, len(value))
		}
		return checkText(field, value)
	}}
}

func duration(field string, value time.Duration, set func(*draft)) Option {
	return Option{func(m *draft) error {
		set(m)
		return firstError(checkDuration(field, value), checkUnit(field, value))
	}}
}
