package vez

import (
	"context"
	"math"
	"strings"
	"time"

	protobuf "google.golang.org/protobuf/proto"

	proto "example.com/vez/vezpb"
)

// Settings are the settings of a queue. A field with its zero value is not declared, so its default applies. Fields for
// which zero is meaningful are pointers: set them with [Int], [Float], [Bool] or [String].
type Settings struct {
	// PerTenant contains the limits of each tenant that has none of its own. Unlimited by default.
	PerTenant Limits

	// PerLane contains the limits of each lane. Unlimited by default.
	PerLane LaneLimits

	// RequireTenant rejects messages without a tenant. By default, it is true if PerTenant has a limit.
	RequireTenant *bool

	// SharedLimits names the queue's shared limits. "llm:tokens" applies to every message, "customer:{tenant}" does so with
	// the tenant inserted, and "endpoint:*" lets messages name limits with this prefix.
	SharedLimits []string

	// Timeout is how long a handler may run before its context ends. Unlimited by default.
	Timeout time.Duration

	// VisibilityTimeout is how long the jobs of a crashed worker stay leased: 1 second to 12 hours, 30 seconds by default.
	VisibilityTimeout time.Duration

	// MaxAttempts is the number of failed attempts after which a message becomes a dead letter; 0 for no limit, 20 by default.
	MaxAttempts *int

	// RetryDelays are the delays before the first retry, the second, and so on; the last one repeats. There are 1 to 16 of up
	// to 7 days, by default 1 s, 10 s, 1 min, 5 min and 10 min. The broker adds jitter.
	RetryDelays []time.Duration

	// Delay and TTL apply to messages that lack the options with these names.
	Delay, TTL time.Duration

	// FairBy is what tenants share equally: "messages" (the default) or "time".
	FairBy string

	// KeepOrder makes a failed or snoozed message keep its position, and pauses its lane or else its tenant until the retry.
	KeepOrder bool

	// IdempotencyScope is where idempotency keys are unique: "tenant" (the default) or "queue".
	IdempotencyScope string

	// IdempotencyWindow is a fixed time for which idempotency keys are remembered.
	IdempotencyWindow time.Duration

	// DeadLetterQueue is the queue that gets the dead letters; QUEUE.dlq by default.
	DeadLetterQueue string

	// Tags and Attributes are strings that the broker only stores. Any permission for the queue can read the attributes.
	Tags, Attributes map[string]string

	// OnEnqueue and OnFailure are Lua scripts. With nil, the queue keeps its script; an empty string removes it.
	OnEnqueue, OnFailure *string

	// Paused stops deliveries. The queue still accepts messages.
	Paused bool
}

// Limits are the limits of each tenant of a queue. A nil field is unlimited.
type Limits struct {
	// Concurrency is the maximum number of running jobs, 0 to 1,000,000.
	Concurrency *int

	// Rate is the maximum number of deliveries per second, and Burst how many can be saved up and made at once.
	Rate, Burst *float64

	// Backlog is the maximum number of pending messages. Further ones are rejected with the reason TENANT_BACKLOG_FULL.
	Backlog *int
}

// LaneLimits are the limits of each lane of a queue. A nil field is unlimited.
type LaneLimits struct {
	// Concurrency is the maximum number of running jobs, 1 or more.
	Concurrency *int

	// Rate is the maximum number of deliveries per second, at least one per hour.
	Rate *float64
}

// TenantSettings are the settings of one tenant. A nil limit is taken from the queue's Settings.PerTenant.
type TenantSettings struct {
	// Concurrency, Backlog, Rate and Burst mean the same as in Limits.
	Concurrency, Backlog *int
	Rate, Burst          *float64

	// Weight determines the tenant's share in proportion to the weights of other tenants; 1 by default.
	Weight *int

	// Paused stops deliveries. The queue still accepts the tenant's messages.
	Paused bool
}

// LimitSettings are the settings of a shared limit. A nil field is unlimited.
type LimitSettings struct {
	// Concurrency is the maximum number of running jobs in all queues together, 0 to 1,000,000.
	Concurrency *int

	// Rate is the amount that messages may take per second, and Burst how much can be saved up and taken at once.
	Rate, Burst *float64

	// Paused stops the delivery of all messages with this limit.
	Paused bool
}

// Int returns a pointer to its argument, for optional settings.
func Int(value int) *int { return &value }

// Float returns a pointer to its argument, for optional settings.
func Float(value float64) *float64 { return &value }

// Bool returns a pointer to its argument, for optional settings.
func Bool(value bool) *bool { return &value }

// String returns a pointer to its argument, for optional settings.
func String(value string) *string { return &value }

// DeclareQueue creates a queue and its dead-letter queue if they are missing, and declares the queue's settings. Any number
// of processes may call it at each start. It requires admin permission for the queue.
//
// A declaration replaces the previous one, so a setting that it omits returns to its default. Empty [Settings] only create
// the queue: use them in services that do not own it. An operator's overrides take precedence, and are logged. If a value is
// invalid, nothing changes, and the [Error] has the reason INVALID_ARGUMENT.
func (c *Client) DeclareQueue(ctx context.Context, queue string, settings Settings) error {
	var check settingsCheck
	encoded := &proto.Settings{
		RequireTenant:       settings.RequireTenant,
		SharedLimits:        settings.SharedLimits,
		TimeoutMs:           check.millis("Timeout", nonZero(settings.Timeout)),
		VisibilityTimeoutMs: check.millis("VisibilityTimeout", nonZero(settings.VisibilityTimeout)),
		MaxAttempts:         check.count("MaxAttempts", settings.MaxAttempts),
		RetryDelaysMs:       check.retryDelays(settings.RetryDelays),
		DelayMs:             check.millis("Delay", nonZero(settings.Delay)),
		TtlMs:               check.millis("TTL", nonZero(settings.TTL)),
		FairBy:              nonZero(settings.FairBy),
		KeepOrder:           nonZero(settings.KeepOrder),
		IdempotencyScope:    nonZero(settings.IdempotencyScope),
		IdempotencyWindowMs: check.millis("IdempotencyWindow", nonZero(settings.IdempotencyWindow)),
		DeadLetterQueue:     nonZero(settings.DeadLetterQueue),
		Tags:                settings.Tags,
		Attributes:          settings.Attributes,
		OnEnqueue:           settings.OnEnqueue,
		OnFailure:           settings.OnFailure,
		Paused:              nonZero(settings.Paused),
	}
	if limits := settings.PerTenant; limits != (Limits{}) {
		encoded.PerTenant = &proto.Limits{
			Concurrency: check.count("PerTenant.Concurrency", limits.Concurrency),
			Rate:        limits.Rate,
			Burst:       limits.Burst,
			Backlog:     check.largeCount("PerTenant.Backlog", limits.Backlog),
		}
		if encoded.RequireTenant == nil {
			encoded.RequireTenant = Bool(true) // A forgotten tenant would turn these limits into limits of the queue.
		}
	}
	if limits := settings.PerLane; limits != (LaneLimits{}) {
		encoded.PerLane = &proto.LaneLimits{Concurrency: check.count("PerLane.Concurrency", limits.Concurrency), Rate: limits.Rate}
	}
	if protobuf.Size(encoded) == 0 && settings.SharedLimits == nil {
		encoded = nil
	}
	return c.declare(ctx, &proto.Target{Queue: queue}, encoded, check.err)
}

// DeclareTenant declares the settings of one tenant of a queue, as [Client.DeclareQueue] does for the queue. Empty
// settings remove the declaration. Tenants need no declaration unless they differ from the others.
func (c *Client) DeclareTenant(ctx context.Context, queue, tenant string, settings TenantSettings) error {
	var check settingsCheck
	encoded := &proto.Settings{
		Concurrency: check.count("Concurrency", settings.Concurrency),
		Rate:        settings.Rate,
		Burst:       settings.Burst,
		Backlog:     check.largeCount("Backlog", settings.Backlog),
		Weight:      check.count("Weight", settings.Weight),
		Paused:      nonZero(settings.Paused),
	}
	return c.declare(ctx, &proto.Target{Queue: queue, Tenant: &tenant}, encoded, check.err)
}

// DeclareLimit declares a shared limit such as "llm:tokens", or each limit with a prefix such as "customer:*", as
// [Client.DeclareQueue] does for a queue. Empty settings remove the declaration. It requires admin permission for all queues.
func (c *Client) DeclareLimit(ctx context.Context, name string, settings LimitSettings) error {
	var check settingsCheck
	encoded := &proto.Settings{
		Concurrency: check.count("Concurrency", settings.Concurrency),
		Rate:        settings.Rate,
		Burst:       settings.Burst,
		Paused:      nonZero(settings.Paused),
	}
	return c.declare(ctx, &proto.Target{Limit: name}, encoded, check.err)
}

func (c *Client) declare(ctx context.Context, target *proto.Target, settings *proto.Settings, invalid error) error {
	if invalid != nil {
		return invalid
	}
	subject := "Queue " + target.Queue
	if target.Limit != "" {
		subject = "Shared limit " + target.Limit
	} else if target.Tenant != nil {
		subject += ", tenant " + *target.Tenant
	}
	view := &proto.SettingsView{}
	err := c.call(ctx, "VezAdmin/Declare", &proto.DeclareRequest{Target: target, Settings: settings}, view, isTransient)
	if len(view.Hidden) > 0 && settings != nil {
		c.warn("%s: an operator has overridden %s, so the declared value does not apply", subject, strings.Join(view.Hidden, ", "))
	}
	return err
}

// settingsCheck converts numbers, and remembers the first one that the protocol cannot express. The broker checks the rest.
type settingsCheck struct {
	err error
}

func (s *settingsCheck) millis(field string, duration *time.Duration) *uint64 {
	if duration == nil {
		return nil
	}
	s.err = firstError(s.err, checkDuration(field, *duration), checkUnit(field, *duration))
	return pointer(millis(*duration))
}

func (s *settingsCheck) retryDelays(delays []time.Duration) (encoded []uint64) {
	s.err = firstError(s.err, checkRetryDelays(delays))
	for _, delay := range delays {
		encoded = append(encoded, millis(delay))
	}
	return encoded
}

func (s *settingsCheck) largeCount(field string, value *int) *uint64 {
	if value == nil {
		return nil
	}
	if *value < 0 {
		s.err = firstError(s.err, invalid("%s must be at least 0, but is %d", field, *value))
	}
	return pointer(uint64(*value))
}

func (s *settingsCheck) count(field string, value *int) *uint32 {
	large := s.largeCount(field, value)
	if large == nil {
		return nil
	}
	if *large > math.MaxInt32 {
		s.err = firstError(s.err, invalid("%s must be at most %d, but is %d", field, math.MaxInt32, *value))
	}
	return pointer(uint32(*large))
}

func pointer[T any](value T) *T {
	return &value
}

func nonZero[T comparable](value T) *T {
	var zero T
	if value == zero {
		return nil
	}
	return &value
}
