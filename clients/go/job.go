package vez

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"example.com/vez/internal/exact"
	proto "example.com/vez/vezpb"
)

const (
	// Limits of Job.Used. With longer keys, a broker might not be able to read the request.
	usedKeysMax     = 100
	usedKeyBytesMax = 48 * 1024
	amountMax       = 1_000_000_000
)

// JSON returns an untyped handler that decodes each payload into a T. It declines a job whose payload cannot be decoded.
func JSON[T any](handler func(ctx context.Context, job *Job, payload T) error) HandlerFunc {
	return func(ctx context.Context, job *Job) error {
		var payload T
		if err := job.JSON(&payload); err != nil {
			return err
		}
		return handler(ctx, job, payload)
	}
}

// Job is a message that was delivered to a handler. It belongs to the handler, which may change or keep it.
type Job struct {
	// ID of the message, a UUID. It is the same in every attempt.
	ID string

	// Queue from which the message was delivered.
	Queue string

	// Tenant is the tenant that the producer has named, else the one that the queue's script has chosen, else "default".
	Tenant string

	// Type, UniqueKey and Lane are empty if the message has none.
	Type, UniqueKey, Lane string

	// Counts says how the members of a batch have ended. It is nil unless the job is the follow-up of a batch.
	Counts *Counts

	// Payload and Headers are those that the producer has published.
	Payload []byte
	Headers map[string]string

	// Attempts is the number of failed attempts, 0 on first delivery.
	Attempts int

	// IsLastAttempt is whether the message becomes a dead letter if this attempt fails.
	IsLastAttempt bool

	// PublishedAt is when the broker accepted the message.
	PublishedAt time.Time

	// For a run of a schedule, Schedule is its unique key, and PlannedAt the time for which the run was planned. Otherwise,
	// both are zero.
	Schedule  string
	PlannedAt time.Time

	// Used contains the amounts that the work has used, by shared limit, such as the tokens of a language model. Fill it in
	// before the handler returns. The broker then corrects its limits by the difference to the estimated amounts. At most
	// 100 limits, with amounts up to 1,000,000,000. An invalid report is logged and not sent.
	Used map[string]uint64

	delivery *proto.Delivery // Nil in unit tests.
	stop     *stopSignal
	effects  *effects
}

// NewJob returns the job that a handler would get for a message, for unit tests. It validates the message as Publish does.
func NewJob(message Message) (*Job, error) {
	encoded, err := message.encodeOrdinary(nil)
	if err != nil {
		return nil, err
	}
	job := delivered(message.queue, "default", "", encoded)
	if encoded.Repeat != nil {
		job.Schedule, job.PlannedAt = encoded.UniqueKey, job.PublishedAt
	}
	return job, nil
}

// delivered returns the job of a message, which may override the given tenant and lane.
func delivered(queue, tenant, lane string, message *proto.NewMessage) *Job {
	const id = "00000000-0000-7000-8000-000000000000"
	if message.Lane != nil {
		lane = *message.Lane
	}
	return &Job{
		ID:          id,
		Queue:       queue,
		Tenant:      cmp.Or(message.Tenant, tenant),
		Type:        message.Type,
		UniqueKey:   message.UniqueKey,
		Lane:        lane,
		Payload:     message.Payload,
		Headers:     message.Headers,
		PublishedAt: time.Now(),
		Used:        map[string]uint64{},
		effects:     &effects{keepsResult: message.KeepMs > 0, requestedTenant: message.Tenant},
	}
}

func jobOf(delivery *proto.Delivery) *Job {
	message := delivery.Message
	headers := message.Headers
	if headers == nil {
		headers = map[string]string{} // Writing to a nil map would panic.
	}
	return &Job{
		ID:            message.Id,
		Queue:         message.Metadata.GetQueue(),
		Tenant:        cmp.Or(message.Tenant, message.Metadata.GetTenant()),
		Type:          message.Type,
		UniqueKey:     delivery.UniqueKey,
		Lane:          message.Metadata.GetLane(),
		Counts:        countsOf(delivery.Counts),
		Schedule:      delivery.Run.GetSchedule(),
		PlannedAt:     timeOf(delivery.Run.GetPlannedMs()),
		Payload:       message.Payload,
		Headers:       headers,
		Attempts:      int(message.Metadata.GetAttempts()),
		IsLastAttempt: delivery.LastAttempt,
		PublishedAt:   message.Timestamps.GetPublishedAt().AsTime(),
		Used:          map[string]uint64{},
		delivery:      delivery,
		effects: &effects{
			keepsResult: delivery.KeepsResult, batch: delivery.Batch, progress: string(delivery.Progress), requestedTenant: message.Tenant,
		},
	}
}

// JSON decodes the payload into the value that target points to, by the rules of [JobType]. If the payload does not fit, the
// error is [Decline], because a newer release may be able to decode it.
func (j *Job) JSON(target any) error {
	err := exact.Unmarshal(j.Payload, target)
	if noPointer := (*json.InvalidUnmarshalError)(nil); err == nil || errors.As(err, &noPointer) {
		return err // The message is not at fault.
	}
	return Decline(fmt.Errorf("cannot decode the payload as JSON: %w", err))
}

// StopReason returns why the handler's context has ended, or "" while the job may continue.
func (j *Job) StopReason() StopReason {
	if j.stop == nil {
		return ""
	}
	return j.stop.reason()
}

// copyUsed checks and copies Job.Used. The broker would reject an invalid report together with the acks of other jobs.
func copyUsed(used map[string]uint64) (map[string]uint64, error) {
	copied := make(map[string]uint64, len(used))
	keyBytes := 0
	for key, amount := range used {
		if err := checkText("Job.Used", key); err != nil {
			return nil, err
		}
		if keyBytes += len(key); key == "" || amount > amountMax || len(used) > usedKeysMax || keyBytes > usedKeyBytesMax {
			return nil, invalid("Job.Used allows %d non-empty keys of %d bytes in total, with amounts up to %d, but is %.200s",
				usedKeysMax, usedKeyBytesMax, amountMax, fmt.Sprint(used))
		}
		copied[key] = amount
	}
	return copied, nil
}
