package vez

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"
	"sync"
	"time"

	"example.com/vez/internal/exact"
)

// JobType defines a kind of job whose payload is a T, encoded with encoding/json. Producers and workers share the definition.
//
// A payload arrives exactly, or is rejected with the name of a field. A field is required unless it is a pointer or has
// omitempty or omitzero. Unknown fields are ignored, and nil slices and maps are sent as empty ones.
//
// To check values, give T the method Validate() error, which both [JobType.Message] and [JobType.Handler] call. Its error is
// logged and stored, so it should not quote the payload.
type JobType[T any] struct {
	// Name has 1 to 128 bytes, without whitespace, control characters or brackets.
	Name string

	// Queue receives the messages. Every worker of a queue must handle all of its types.
	Queue string

	// MaxAttempts and Timeout lower the queue's settings; 0 keeps them. The worker logs a warning if they are higher.
	// MaxAttempts does not apply to dead letters. With 1, a job never starts twice, even if its worker is lost.
	MaxAttempts int
	Timeout     time.Duration

	// RetryDelays replace the queue's Settings.RetryDelays; nil keeps them.
	RetryDelays []time.Duration

	// Defaults are options of every message, such as Keep or TTL. UniqueKey and IdempotencyKey are not allowed.
	// A schedule or a follow-up omits those that it cannot have.
	Defaults []Option
}

// Message returns a message with a copy of the payload. If the job type or the payload is invalid, the call that publishes the
// message fails with the reason INVALID_ARGUMENT.
func (t JobType[T]) Message(payload T, options ...Option) Message {
	encoded, err := toJSON("payload", &payload, math.MaxInt)
	if err == nil {
		_, err = t.decode(encoded, &payload)
	} else if named := exact.FindUnsupported(&payload); named != nil {
		err = invalid("invalid payload for %T: %v", payload, named)
	}
	message := NewMessage(t.Queue, json.RawMessage(encoded), options...)
	message.jobType, message.defaults, message.err = t.Name, slices.Clone(t.Defaults), firstError(t.check(), err)
	return message
}

// Handler returns a handler for [Route] or [Client.Consume]. It declines a job with an invalid payload; see [Decline].
func (t JobType[T]) Handler(handler func(ctx context.Context, job *Job, payload T) error) Handler {
	if handler == nil {
		return Route(nil)
	}
	if t.MaxAttempts == 1 {
		singleAttemptTypes.Store(t.Name, nil)
	}
	run := func(ctx context.Context, job *Job) error {
		job.own().hasKnownType.Store(true)
		payload, err := t.decode(job.Payload, nil)
		if err != nil {
			return Decline(err)
		}
		isLast, err := t.limitAttempts(job)
		if err != nil {
			return err
		}
		job.IsLastAttempt = job.IsLastAttempt || isLast
		job.own().execution.limit(t.Timeout, isLast, t.backoffMs(job.Attempts))
		if limit := durationOf(job.delivery.GetTimeoutMs()); 0 < limit && limit < t.Timeout {
			job.own().execution.warnOnce("job type %s cannot raise the queue's timeout from %s to %s", t.Name, limit, t.Timeout)
		}
		if job.stop == nil { // In a unit test.
			job.stop = newStopSignal(context.Background())
			defer job.stop.end()
		}
		ctx, cancel := job.stop.withTimeout(ctx, t.Timeout)
		defer cancel()
		return handler(ctx, job, payload)
	}
	return &route{map[string]Handler{t.Name: HandlerFunc(run)}, map[string]string{t.Name: t.Queue}, t.check()}
}

// The names of all handled types with one attempt. A worker must know them in advance, however their handlers are wrapped.
var singleAttemptTypes sync.Map

// limitAttempts returns whether this is the type's last attempt, or Permanent if the job must not start.
func (t JobType[T]) limitAttempts(job *Job) (isLast bool, _ error) {
	_, isDeadLetter := job.Headers["vez-attempts"]
	switch limit := int(job.delivery.GetMaxAttempts()); {
	case t.MaxAttempts == 0 || isDeadLetter:
	case 0 < limit && limit < t.MaxAttempts:
		job.own().execution.warnOnce("job type %s cannot raise the queue's max_attempts from %d to %d", t.Name, limit, t.MaxAttempts)
	case job.Attempts >= t.MaxAttempts:
		return false, Permanent(fmt.Errorf("all %d attempts of its type have already failed", t.MaxAttempts))
	case t.MaxAttempts == 1 && job.delivery.GetLosses() > 0:
		return false, Permanent(errors.New("its worker was lost while this job was running, and its type allows only one attempt"))
	default:
		return job.Attempts == t.MaxAttempts-1, nil
	}
	return false, nil
}

// backoffMs returns the delay before the next attempt, or nil if the queue decides.
func (t JobType[T]) backoffMs(failedAttempts int) *uint64 {
	if len(t.RetryDelays) == 0 {
		return nil
	}
	return pointer(millis(t.RetryDelays[min(max(failedAttempts, 0), len(t.RetryDelays)-1)]))
}

func (t JobType[T]) check() error {
	defaults, err := Message{defaults: t.Defaults}.draft()
	switch {
	case err != nil:
		return err
	case t.Name == "" || t.Queue == "":
		return invalid("JobType requires a Name and a Queue, but has %.40q and %.40q", t.Name, t.Queue)
	case t.MaxAttempts < 0:
		return invalid("MaxAttempts must not be negative, but is %d", t.MaxAttempts)
	case defaults.UniqueKey != "" || defaults.IdempotencyKey != "":
		return invalid("Defaults cannot contain UniqueKey or IdempotencyKey, because all jobs would share it. Pass it to Message")
	}
	return firstError(Type(t.Name).apply(defaults), checkUnit("Timeout", t.Timeout), checkDuration("Timeout", t.Timeout),
		checkRetryDelays(t.RetryDelays))
}

// decode also compares the result with the producer's payload, unless that is nil.
func (t JobType[T]) decode(encoded []byte, given *T) (payload T, err error) {
	if string(bytes.TrimSpace(encoded)) == "null" {
		return payload, invalid("invalid payload for %T: it must not be null", payload)
	}
	if err = exact.Unmarshal(encoded, &payload); err == nil && given != nil {
		err = exact.Compare(given, &payload)
	}
	if err != nil {
		return payload, invalid("invalid payload for %T: %v", payload, err)
	}
	var receiver any = &payload
	if reflect.TypeFor[T]().Kind() == reflect.Pointer {
		receiver = payload
	}
	if validator, ok := receiver.(interface{ Validate() error }); ok {
		if err := validator.Validate(); err != nil {
			failure := invalid("invalid payload for %T: %v", payload, err)
			failure.cause = err
			return payload, failure
		}
	}
	return payload, nil
}
