package vez

import (
	"fmt"
	"strings"
	"time"

	"example.com/vez/internal/proto"
)

const (
	// Maximum time between extensions, so that nearly all of a long lease is left for a pause.
	extendTime = 5 * time.Second

	errorBytes = 1_000

	// Limits of Job.Used. With longer keys, a broker might not be able to read the request.
	usedKeysMax     = 100
	usedKeyBytesMax = 48 * 1024
	amountMax       = 1_000_000_000
)

// Job is a message that was delivered to a handler. It belongs to the handler, which may change or keep it.
type Job struct {
	// ID of the message, a UUID.
	ID string

	Queue   string
	Payload []byte
	Headers map[string]string

	// Attempts is the number of failed attempts, 0 on first delivery.
	Attempts int

	// FairnessKey is the key under which the message was scheduled.
	FairnessKey string

	// EnqueuedAt is when the broker accepted the message.
	EnqueuedAt time.Time

	// Used contains amounts that the work has used, by throttle key, such as the tokens of a language model. Set it before
	// the handler returns. The broker then corrects its limits by the difference to the estimated amounts. At most
	// 100 keys, with amounts up to 1,000,000,000. An invalid report is logged and not sent.
	Used map[string]uint64
}

func newJob(message *proto.Message) *Job {
	headers := message.Headers
	if headers == nil {
		headers = map[string]string{} // Writing to a nil map would panic.
	}
	return &Job{
		ID:          message.Id,
		Queue:       message.Metadata.GetQueueId(),
		Payload:     message.Payload,
		Headers:     headers,
		Attempts:    int(message.Metadata.GetAttemptCount()),
		FairnessKey: message.Metadata.GetFairnessKey(),
		EnqueuedAt:  message.Timestamps.GetEnqueuedAt().AsTime(),
	}
}

// report is how a handler has ended.
type report struct {
	isFailed bool
	failure  string
	used     map[string]uint64
}

// failed returns a report with a text that protobuf can encode, and that is not too long.
func failed(text string) report {
	if len(text) > errorBytes {
		text = text[:errorBytes]
	}
	return report{isFailed: true, failure: strings.ToValidUTF8(text, "?")}
}

// reportOf converts what a handler has returned.
func reportOf(err error) report {
	if err == nil {
		return report{}
	}
	// fmt recovers from a panic in Error, and prints <nil> if a nil pointer has caused it.
	if text := fmt.Sprint(err); text != "<nil>" {
		return failed(text)
	}
	return failed(fmt.Sprintf("the handler returned a nil %T, which is not a nil error", err))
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
			return nil, invalid("Job.Used: expected at most %d non-empty keys of %d bytes together, with amounts up to %d, but got %.200s",
				usedKeysMax, usedKeyBytesMax, amountMax, fmt.Sprint(used))
		}
		copied[key] = amount
	}
	return copied, nil
}

// task is what a consumer knows about a job. It is guarded by the mutex of the consumer.
type task struct {
	report
	id          string
	lease       *proto.Delivery
	startedAt   time.Time
	confirmedAt time.Time // When the broker last granted or extended the lease.
	extendAt    time.Time
	worked      time.Duration
	isLost      bool // Whether the broker has refused the lease.
	isSettled   bool
	isRepeated  bool // Whether the ack or nack was sent more than once.
}

func newTask(delivery *proto.Delivery) *task {
	created := &task{id: delivery.Message.Id, startedAt: time.Now()}
	created.continueUnder(delivery)
	return created
}

// continueUnder records the current lease, which changes if the message is redelivered.
func (t *task) continueUnder(lease *proto.Delivery) {
	t.lease = lease
	t.confirmedAt = time.Now()
	t.isLost = false
	t.extended()
}

func (t *task) leaseTime() time.Duration {
	return time.Duration(t.lease.LeaseMs) * time.Millisecond
}

func (t *task) extended() {
	// The other half of the lease is for delays.
	t.extendAt = time.Now().Add(min(t.leaseTime()/2, extendTime))
}

// wasSettledBefore returns whether a refused ack or nack only means that an earlier attempt has succeeded: it is a
// repetition, and the lease cannot have expired yet.
func (t *task) wasSettledBefore() bool {
	return t.isRepeated && time.Since(t.confirmedAt) < t.leaseTime()
}

// workedMs returns how long the handler worked, or nil if the broker need not know.
func (t *task) workedMs() *uint64 {
	if !t.lease.Timed {
		return nil
	}
	millis := uint64(t.worked.Milliseconds()) + 1
	return &millis
}

func (t *task) ack() *proto.Done {
	return &proto.Done{LeaseId: t.lease.LeaseId, WorkedMs: t.workedMs(), Used: t.used}
}

func (t *task) nack() *proto.Nack {
	return &proto.Nack{LeaseId: t.lease.LeaseId, Error: t.failure, WorkedMs: t.workedMs(), Used: t.used}
}
