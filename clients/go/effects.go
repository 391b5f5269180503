package vez

import (
	"context"
	"encoding/json"
	"fmt"
	"sync"
	"sync/atomic"

	proto "example.com/vez/vezpb"
)

// Limits of the broker.
const (
	ackMessagesMax   = 1_024
	progressBytesMax = 1_024
	resultBytesMax   = 65_536
)

// effects are what a handler reports to the broker: its progress, its result, and the messages to publish with its ack.
type effects struct {
	keepsResult bool
	batch       *proto.BatchRef // The batch that the job belongs to.
	execution   *execution      // Nil without a worker.
	warnOnce    sync.Once       // About invalid progress.

	requestedTenant string
	hasKnownType    atomic.Bool

	mutex    sync.Mutex
	ctx      context.Context // That of the handler, or of the innermost middleware that has run.
	inject   func(headers map[string]string)
	progress string
	result   []byte
	publish  []*proto.PublishRequest
	count    int
	err      error // Why the first message was not added.
	hasEnded bool
}

// Returning returns an untyped handler whose value is the job's result, for [Client.Lookup]. The broker only stores it if
// the message has the option [Keep]. A result that is not JSON of at most 64 KiB is a permanent failure, because a retry
// would only repeat the work.
func Returning[R any](handler func(ctx context.Context, job *Job) (R, error)) HandlerFunc {
	return func(ctx context.Context, job *Job) error {
		value, err := handler(ctx, job)
		if err != nil {
			return err
		}
		own := job.own()
		result, err := toJSON("result", value, resultBytesMax)
		if err != nil && own.keepsResult {
			return Permanent(fmt.Errorf("cannot store the handler's result: %w", err))
		}
		own.mutex.Lock()
		defer own.mutex.Unlock()
		own.result = result
		return nil
	}
}

// WithResult is [Returning] for a function with a payload. Pass what it returns to [JobType.Handler] or [JSON].
func WithResult[T, R any](handler func(ctx context.Context, job *Job, payload T) (R, error)) func(context.Context, *Job, T) error {
	return func(ctx context.Context, job *Job, payload T) error {
		return Returning(func(ctx context.Context, job *Job) (R, error) { return handler(ctx, job, payload) })(ctx, job)
	}
}

// Chain publishes a message with the ack: exactly once if the job succeeds, and otherwise not at all. It returns at once.
//
// The message gets the job's tenant and, by default, its lane. It takes no idempotency key. If the job is a member of a batch,
// the message joins that batch, unless it is a schedule. A job can publish 1,024 messages.
//
// One more, or an invalid one, is a [Permanent] error, which fails the job even if the handler returns nil. If the broker rejects a
// message, for example because its unique key is held, the job also becomes a dead letter. A cancelled job publishes nothing.
func (j *Job) Chain(next Message) error {
	message, err := j.encode(next, Message.encodeOrdinary)
	if message.GetRepeat() != nil {
		return j.add(next.queue, message, nil, err)
	}
	return j.add(next.queue, message, j.own().batch, err)
}

// ChainOutsideBatch is like [Job.Chain], but the job's batch does not wait for the message.
func (j *Job) ChainOutsideBatch(next Message) error {
	message, err := j.encode(next, Message.encodeOrdinary)
	return j.add(next.queue, message, nil, err)
}

// Batch is like [Client.Batch], but the ack publishes the follow-up and its members, as it does for [Job.Chain].
func (j *Job) Batch(followUp Message, fill func(batch *Batch) error) error {
	own := j.own()
	message, err := j.encode(followUp, Message.encodeFollowUp)
	if fill == nil {
		err = invalid("fill must not be nil")
	}
	if err = j.add(followUp.queue, message, own.batch, err); err != nil {
		return err
	}
	err = invalid("the batch is incomplete because its function panicked")
	defer func() {
		own.mutex.Lock()
		defer own.mutex.Unlock()
		own.err = firstError(own.err, err) // The follow-up of an incomplete batch must not run.
	}()
	reference := &proto.BatchRef{Queue: followUp.queue, UniqueKey: message.UniqueKey}
	handle := Published{Key: Key{followUp.queue, own.requestedTenant, message.UniqueKey}, HasHandle: true}
	err = fill(&Batch{Published: handle, publish: func(member Message) error {
		message, err := j.encode(member, Message.encodeOrdinary)
		return j.add(member.queue, message, reference, err)
	}})
	return err
}

func (j *Job) encode(
	message Message, encode func(Message, func(map[string]string)) (*proto.NewMessage, error),
) (*proto.NewMessage, error) {
	own := j.own()
	own.mutex.Lock()
	inject := own.inject
	own.mutex.Unlock()
	return encode(message, inject)
}

// add adds a message to the ack, unless encoding it has returned an error.
func (j *Job) add(queue string, message *proto.NewMessage, batch *proto.BatchRef, err error) error {
	own := j.own()
	own.mutex.Lock()
	defer own.mutex.Unlock()
	switch {
	case own.hasEnded:
		return invalid("the message was not published because the handler has ended")
	case err != nil:
	case message.IdempotencyKey != "":
		err = invalid("IdempotencyKey is not allowed because the ack publishes the message exactly once")
	case own.count >= ackMessagesMax:
		err = invalid("a job can publish at most %d messages. Split the work into pages: let each job publish one page, "+
			"and chain the job for the next page", ackMessagesMax)
	default:
		err = within(j.Tenant, message, batch)
	}
	if err != nil {
		err = Permanent(err) // A retry would only repeat the work, and then the mistake.
		own.err = firstError(own.err, err)
		return err
	}
	message.Tenant = "" // The broker copies the tenant from the job.
	if len(own.publish) == 0 || own.publish[len(own.publish)-1].Queue != queue {
		own.publish = append(own.publish, &proto.PublishRequest{Queue: queue})
	}
	last := own.publish[len(own.publish)-1]
	last.Messages = append(last.Messages, message)
	own.count++
	return nil
}

// SetProgress reports progress for [Client.Lookup] and for the next attempt: at most 1,024 bytes of JSON. It returns at once.
// The client sends the latest value once a second, and when the attempt fails. The broker only stores it if the message has
// the option [Keep]. An invalid value leaves the progress unchanged, and the worker logs the first such error of an attempt.
func (j *Job) SetProgress(value any) error {
	encoded, err := toJSON("progress", value, progressBytesMax)
	if own := j.own(); err == nil {
		own.mutex.Lock()
		defer own.mutex.Unlock()
		own.progress = string(encoded)
		own.execution.progress(encoded)
	} else if e := own.execution; e != nil {
		own.warnOnce.Do(func() { e.consumer.warn("the progress of message %s was not reported: %v", label(e.delivery), err) })
	}
	return err
}

// Progress returns the last value of [Job.SetProgress], at first from an earlier attempt. It is empty if there is none.
func (j *Job) Progress() json.RawMessage {
	return json.RawMessage(j.own().lastProgress())
}

// Effects is for unit tests. It returns the messages of [Job.Chain] and [Job.Batch] as the jobs of their handlers, the
// result of a handler from [Returning], and the error with which the attempt would fail even if the handler has returned
// nil.
func (j *Job) Effects() (published []*Job, result json.RawMessage, err error) {
	own := j.own()
	own.mutex.Lock()
	defer own.mutex.Unlock()
	for _, request := range own.publish {
		for _, message := range request.Messages {
			published = append(published, delivered(request.Queue, j.Tenant, j.Lane, message))
		}
	}
	return published, own.result, firstError(own.err, findConflict(own.publish))
}

// findConflict returns Permanent if the broker would reject an ack because its messages conflict with each other.
func findConflict(requests []*proto.PublishRequest) error {
	type kind struct {
		isSchedule, isBatch bool
		jobType             string
	}
	kinds, skipped := map[Key]kind{}, map[Key]bool{}
	for _, request := range requests {
		for _, message := range request.Messages {
			if message.UniqueKey == "" || skipped[Key{Queue: message.Batch.GetQueue(), UniqueKey: message.Batch.GetUniqueKey()}] {
				continue
			}
			key, own := Key{Queue: request.Queue, UniqueKey: message.UniqueKey}, kind{isSchedule: true}
			if message.Repeat == nil {
				own = kind{isBatch: message.BatchTimeoutMs > 0, jobType: message.Type}
			}
			held, isHeld := kinds[key]
			if isHeld && (held != own || !own.isSchedule && message.OnConflict == proto.OnConflict_ON_CONFLICT_FAIL) {
				return Permanent(fmt.Errorf("cannot publish the job's messages: two of them have the unique key %s in queue %s",
					key.UniqueKey, key.Queue))
			}
			kinds[key], skipped[key] = own, isHeld && own.isBatch
		}
	}
	return nil
}

// own returns the job's effects. It creates them for a Job that a test has written as a struct literal.
func (j *Job) own() *effects {
	if j.effects == nil {
		j.effects = &effects{}
	}
	return j.effects
}

func (e *effects) setContext(ctx context.Context, inject func(headers map[string]string)) {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	e.ctx, e.inject = ctx, inject
}

func (e *effects) handlerContext() context.Context {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	return e.ctx
}

// failure returns why a message was not added, which fails the attempt.
func (e *effects) failure() error {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	if e.err == nil {
		return nil
	}
	return fmt.Errorf("cannot publish the job's messages: %w", e.err)
}

func (e *effects) lastProgress() string {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	return e.progress
}

// end rejects later messages, and returns an ack with the messages and the result.
func (e *effects) end() (*proto.Done, error) {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	e.hasEnded = true
	if e.keepsResult {
		return &proto.Done{Publish: e.publish, Result: e.result}, e.err
	}
	return &proto.Done{Publish: e.publish}, e.err
}
