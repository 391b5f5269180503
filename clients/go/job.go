package vez

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	proto "example.com/vez/vezpb"
)

const (
	// Maximum time between extensions, so that nearly all of a long lease is left for a pause.
	extendTime = 5 * time.Second

	// The range of a queue's visibility timeout.
	visibilityMsMin = 1_000
	visibilityMsMax = 43_200_000

	// Minimum time between reports of a job's progress.
	progressTime = time.Second

	errorBytes = 1_000
	stackBytes = 4_000

	// Limits of Job.Used. With longer keys, a broker might not be able to read the request.
	usedKeysMax     = 100
	usedKeyBytesMax = 48 * 1024
	amountMax       = 1_000_000_000
)

// JSON returns an untyped handler that decodes each payload into a T. A payload that cannot be decoded is a permanent failure.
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
	routing  *routing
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
	key := message.UniqueKey
	if message.IdAsKey {
		key = id
	}
	if message.Lane != nil {
		lane = *message.Lane
	}
	return &Job{
		ID:          id,
		Queue:       queue,
		Tenant:      cmp.Or(message.Tenant, tenant),
		Type:        message.Type,
		UniqueKey:   key,
		Lane:        lane,
		Payload:     message.Payload,
		Headers:     message.Headers,
		PublishedAt: time.Now(),
		Used:        map[string]uint64{},
		effects:     &effects{keepsResult: message.KeepMs > 0, requestedTenant: message.Tenant},
	}
}

func jobOf(delivery *proto.Delivery, task *task, routing *routing) *Job {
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
		routing:       routing,
		stop:          task.signal,
		effects:       task.effects,
	}
}

// JSON decodes the payload into the value that target points to. If the payload does not fit, the error is [Permanent], because
// a retry cannot help.
func (j *Job) JSON(target any) error {
	err := json.Unmarshal(j.Payload, target)
	if noPointer := (*json.InvalidUnmarshalError)(nil); err == nil || errors.As(err, &noPointer) {
		return err // The message is not at fault.
	}
	return Permanent(fmt.Errorf("cannot decode the payload as JSON: %s", withoutValues(err)))
}

// StopReason returns why the handler's context has ended, or "" while the job may continue.
func (j *Job) StopReason() StopReason {
	if j.stop == nil {
		return ""
	}
	return j.stop.reason()
}

// report is the outcome of a handler.
type report struct {
	isFailed   bool
	isReleased bool // Whether the failure is not the job's fault.
	isCanceled bool // Whether the handler has returned the error of its context.
	isRejected bool // Whether the work is done, but its ack cannot be applied.
	err        error
	failure    string
	stack      string
	done       *proto.Done // The result and the messages of an ack; nil for none.
	verdict    *Verdict
	used       map[string]uint64
}

// isPostponed returns whether the handler only asks to run later.
func (r report) isPostponed() bool {
	return r.verdict != nil && (r.verdict.Kind == KindSnooze || r.verdict.Kind == KindPause)
}

// failed returns a report with a text that protobuf can encode, and that is not too long.
func failed(text string) report {
	return report{isFailed: true, failure: shortened(text, errorBytes)}
}

func shortened(text string, bytesMax int) string {
	if len(text) > bytesMax {
		text = text[:bytesMax]
	}
	return strings.ToValidUTF8(text, "?")
}

// reportOf converts what a handler has returned.
func reportOf(err error) report {
	if err == nil {
		return report{}
	}
	// fmt recovers from a panic in Error, and prints <nil> if a nil pointer has caused it.
	if text := fmt.Sprint(err); text != "<nil>" {
		result := failed(text)
		result.err = err
		errors.As(err, &result.verdict)
		result.isCanceled = errors.Is(err, context.Canceled)
		if panicked := (*PanicError)(nil); errors.As(err, &panicked) {
			result.stack = shortened(panicked.Stack, stackBytes)
		} else if detailed := fmt.Sprintf("%+v", err); detailed != text { // Some libraries print a stack trace in this format.
			result.stack = shortened(detailed, stackBytes)
		}
		return result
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
			return nil, invalid("Job.Used allows %d non-empty keys of %d bytes in total, with amounts up to %d, but is %.200s",
				usedKeysMax, usedKeyBytesMax, amountMax, fmt.Sprint(used))
		}
		copied[key] = amount
	}
	return copied, nil
}

// task is what a consumer knows about a job. It is guarded by the mutex of the consumer.
type task struct {
	report
	id, jobType  string
	lease        *proto.Delivery
	startedAt    time.Time
	confirmedAt  time.Time // When the broker last granted or extended the lease.
	extendAt     time.Time
	startByMs    int64 // By the wall clock, which, unlike the monotonic clock, advances while the machine is suspended.
	isWaiting    bool  // Whether the job has not started, because an extension must first confirm its lease.
	worked       time.Duration
	effects      *effects
	progress     string // What the broker has, or was last sent.
	progressAt   time.Time
	owesProgress bool // Whether the last progress must be sent before the nack, for the next attempt.
	signal       *stopSignal
	stopReason   StopReason // The first one, except that any other replaces StopLeaseLost.
	stoppedAt    time.Time
	isIgnoring   bool // Whether the handler has been logged for ignoring stopReason.
	isGivenUp    bool // Whether the message was settled while the handler still ran.
	isLost       bool // Whether the broker has refused the lease.
	isSettled    bool
	isRepeated   bool // Whether the ack or nack was sent more than once.
}

func newTask(delivery *proto.Delivery) *task {
	created := &task{id: delivery.Message.Id, jobType: delivery.Message.Type, startedAt: time.Now(), signal: newStopSignal()}
	created.progress = string(delivery.Progress)
	created.effects = &effects{keepsResult: delivery.KeepsResult, batch: delivery.Batch, progress: created.progress}
	created.effects.requestedTenant = delivery.Message.Tenant
	created.continueUnder(delivery)
	return created
}

// String identifies the job in logs.
func (t *task) String() string {
	if t.jobType == "" {
		return t.id
	}
	return t.id + " [" + t.jobType + "]"
}

// stop signals the handler to stop.
func (t *task) stop(reason StopReason) {
	if t.stopReason == "" || t.stopReason == StopLeaseLost && reason != StopLeaseLost {
		t.stopReason, t.stoppedAt, t.isIgnoring = reason, time.Now(), false
	}
	if !t.isSettled {
		t.signal.raise(reason)
	}
}

// checkTime stops the handler if the job or its lease has run out of time.
func (t *task) checkTime() {
	if t.signal.isOverdue() {
		t.stop(StopTimeout)
	}
	if time.Since(t.confirmedAt) > t.leaseTime() {
		t.stop(StopLeaseLost)
	}
}

// continueUnder records the current lease, which changes if the message is redelivered.
func (t *task) continueUnder(lease *proto.Delivery) {
	t.lease = lease
	t.isLost = false
	now, fullMs, leftMs := time.Now(), t.leaseTime().Milliseconds(), int64(0)
	// The difference wraps around if the deadline has passed.
	if untilDeadline := lease.ClientDeadlineMs - uint64(now.UnixMilli()); untilDeadline <= uint64(fullMs) {
		leftMs = int64(min(untilDeadline, lease.LeaseMs))
	}
	// If the connection breaks, the broker takes an unstarted message back before its deadline.
	t.startByMs = now.UnixMilli() + leftMs - max(fullMs/2, fullMs-extendTime.Milliseconds())
	age := time.Duration(min(fullMs-leftMs, fullMs/2)) * time.Millisecond
	t.confirmedAt = now.Add(-age)
	t.extended()
	t.extendAt = t.extendAt.Add(-age)
}

// leaseTime returns the queue's visibility timeout.
func (t *task) leaseTime() time.Duration {
	millis := t.lease.VisibilityTimeoutMs
	if millis == 0 {
		millis = t.lease.LeaseMs
	}
	return time.Duration(min(max(millis, visibilityMsMin), visibilityMsMax)) * time.Millisecond
}

// mayStart returns whether the lease is known to be valid. The upper bound detects a clock that was set back.
func (t *task) mayStart() bool {
	leftMs := t.startByMs - time.Now().UnixMilli()
	return 0 < leftMs && leftMs <= t.leaseTime().Milliseconds()
}

func (t *task) extended() {
	// The other half of the lease is for delays.
	t.extendAt = time.Now().Add(min(t.leaseTime()/2, extendTime))
}

func (t *task) hasNewProgress() bool {
	return t.effects != nil && t.effects.keepsResult && !t.isLost && t.effects.lastProgress() != t.progress
}

func (t *task) isExtensionDue(now time.Time) bool {
	return !t.isSettled && !t.isLost && (!t.extendAt.After(now) || !t.progressAt.After(now) && t.hasNewProgress())
}

// extension also contains unchanged progress, because an earlier extension can get lost.
func (t *task) extension() *proto.Extend {
	t.extended()
	t.owesProgress = false
	extension := &proto.Extend{LeaseId: t.lease.LeaseId, DurationMs: uint64(t.leaseTime().Milliseconds())}
	if t.progress = t.effects.lastProgress(); t.effects.keepsResult && t.progress != "" {
		extension.Progress, t.progressAt = []byte(t.progress), time.Now().Add(progressTime)
	}
	return extension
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
	return &proto.Done{
		LeaseId: t.lease.LeaseId, WorkedMs: t.workedMs(), Used: t.used, Publish: t.done.GetPublish(), Result: t.done.GetResult(),
	}
}

func (t *task) nack() *proto.Nack {
	nack := &proto.Nack{LeaseId: t.lease.LeaseId, Error: t.failure, StackTrace: t.stack, WorkedMs: t.workedMs(), Used: t.used}
	if t.jobType != "" {
		nack.Error = shortened("["+t.jobType+"] "+t.failure, errorBytes)
	}
	if t.isRejected || t.effects.isLastOfType.Load() && t.verdict.Counts() {
		nack.Verdict = &proto.Nack_Permanent{Permanent: &proto.Permanent{}}
	} else if t.verdict != nil {
		t.verdict.addTo(nack)
	}
	return nack
}
