package vez

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"runtime"
	"runtime/debug"
	"runtime/pprof"
	"time"

	protobuf "google.golang.org/protobuf/proto"

	"example.com/vez/internal/worker"
	proto "example.com/vez/vezpb"
)

// Limits for collecting the stacks of all goroutines, which stops the world.
const (
	stacksGoroutinesMax = 10_000
	stacksBytesMax      = 8 << 20
)

// An upper bound for the fields of a request other than its settlements.
const requestFieldsBytes = 64

// execution is one call of a handler. It connects the job with its attempt, which the handler cannot reach.
type execution struct {
	consumer *consumer
	attempt  *worker.Attempt

	// Set when the handler is called.
	goroutine []byte
	delivery  *proto.Delivery
	job       *Job
	signal    *stopSignal
	effects   *effects

	result result // Set with the consumer's mutex held, and final once the attempt has an outcome.
}

// run calls the handler if its lease is valid, and reports its end even after runtime.Goexit.
func (e *execution) run() {
	c := e.consumer
	pprof.SetGoroutineLabels(c.values) // A goroutine inherits the labels of its creator, which can be another job.
	e.goroutine = currentGoroutine()
	if !e.begin() {
		return
	}
	ended := result{err: errExited, text: errExited.Error()}
	defer func() {
		recover() // Printing the reason of a panic has panicked.
		e.finish(ended)
	}()
	ctx, cancel := e.signal.withTimeout(e.signal.ctx, durationOf(e.delivery.TimeoutMs))
	defer cancel()
	ended = resultOf(c.client.handle(ctx, e.job, c.client.options.Middleware, c.handler))
	var err error
	if ended.used, err = copyUsed(e.job.Used); err != nil {
		c.warn("the usage of message %s was not reported: %v", label(e.delivery), err)
	}
}

func (e *execution) begin() bool {
	c := e.consumer
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if !c.machine.Begin(e.attempt, c.now()) {
		c.news.Broadcast()
		return false
	}
	e.attempt.Shell, e.delivery, e.signal = e, e.attempt.Delivery, newStopSignal(c.values)
	e.job = jobOf(e.delivery)
	e.effects = e.job.effects
	e.job.stop, e.effects.execution, e.effects.ctx = e.signal, e, e.signal.ctx
	return true
}

// finish settles the job of a handler that has ended, unless it was abandoned.
func (e *execution) finish(ended result) {
	c := e.consumer
	e.signal.end()
	ack, err := e.effects.end()
	if err != nil && ended.err == nil {
		used := ended.used
		ended = resultOf(e.effects.failure())
		ended.used = used
	}
	if verdict := ended.verdict; verdict != nil {
		if err := verdict.check(); err != nil {
			ended.text, ended.verdict = err.Error(), nil
		} else if verdict.Duration > verdictTimeMax {
			c.warn("the verdict for message %s was shortened from %s to the maximum of 7 days", label(e.delivery), verdict.Duration)
		}
	}
	reason := e.signal.reason()
	if reason != "" && ended.err != nil && !ended.isPostponed() {
		ended.text = fmt.Sprintf("stopped (%s): %s", reason, ended.text)
	}
	var settlement worker.Settlement
	if ack.Used = ended.used; ended.err == nil {
		settlement.Ack = ack
	} else {
		settlement.Nack = ended.nack()
	}
	size := protobuf.Size(settlement.Ack) + protobuf.Size(settlement.Nack)
	if ack.Publish != nil || ack.Result != nil {
		size += requestFieldsBytes // Such an ack can approach the broker's limit.
	}
	c.apply(func(now worker.Now) {
		if !e.attempt.IsAbandoned {
			e.result = ended
		}
		if reason == StopTimeout && e.attempt.StopReason == "" && ended.err == nil { // The deadline is ahead of the next tick.
			c.Log(worker.NoticeReturnedAfterStop, e.attempt, "")
		}
		c.machine.Returned(e.attempt, settlement, size, now)
	})
}

// limit reports the limits of the job's type. Like progress, it does nothing in unit tests, where the receiver is nil.
func (e *execution) limit(timeout time.Duration, isLastAttempt bool, backoffMs *uint64) {
	if e != nil && (timeout > 0 || isLastAttempt || backoffMs != nil) {
		e.consumer.apply(func(worker.Now) { e.consumer.machine.Limit(e.attempt, millis(timeout), isLastAttempt, backoffMs) })
	}
}

func (e *execution) progress(value []byte) {
	if e != nil {
		e.consumer.apply(func(worker.Now) { e.consumer.machine.Progress(e.attempt, value) })
	}
}

// warnOnce logs each text once for each consumer.
func (e *execution) warnOnce(format string, values ...any) {
	if e != nil {
		if _, isRepeated := e.consumer.warned.LoadOrStore(fmt.Sprintf(format, values...), true); !isRepeated {
			e.consumer.warn(format, values...)
		}
	}
}

// report logs a failure, and calls the outcome hook.
func (e *execution) report(outcome Outcome) {
	c, ctx := e.consumer, context.WithoutCancel(e.effects.handlerContext())
	pprof.SetGoroutineLabels(ctx)
	log := func(log func(string, ...any), text string, failure result) {
		fields := append(c.fieldsOf(e.delivery), "error", loggedError{failure.text, failure.err})
		if failure.stack != "" {
			fields = append(fields, "stack", failure.stack)
		}
		log(fmt.Sprintf("Queue %s, message %s: %s", c.queue, label(e.delivery), text), fields...)
	}
	hasObeyed := outcome.Kind == OutcomeCancelled && e.result.isCanceled
	switch logger := c.client.options.Logger; {
	case outcome.Kind == OutcomeDead:
		log(logger.Error, "the job failed (it is now a dead letter)", e.result)
	case outcome.IsError:
		log(logger.Error, "the job failed", e.result)
	case outcome.Err != nil && !e.result.isPostponed() && !hasObeyed:
		log(logger.Warn, "the job failed", e.result)
	}
	if hook := c.client.options.OnOutcome; hook != nil {
		hasReturned := false
		defer func() {
			if value := recover(); !hasReturned {
				defer func() { recover() }() // Printing the value can panic too.
				err := errors.New("it ended with runtime.Goexit or a panic")
				if value != nil {
					err = &PanicError{value, string(debug.Stack())}
				}
				log(c.client.options.Logger.Error, "OnOutcome failed", resultOf(err))
			}
		}()
		hook(ctx, e.job, outcome)
		hasReturned = true
	}
}

// currentGoroutine returns the beginning of the caller's stack trace, such as "goroutine 7 ".
func currentGoroutine() []byte {
	header := make([]byte, 32)
	runtime.Stack(header, false)
	return header[:len("goroutine ")+bytes.IndexByte(header[len("goroutine "):], ' ')+1]
}

// allStacks returns the stack traces of as many goroutines as the limits allow.
func allStacks() []byte {
	if runtime.NumGoroutine() > stacksGoroutinesMax {
		return nil
	}
	stacks := make([]byte, stacksBytesMax)
	return stacks[:runtime.Stack(stacks, true)]
}

// stackOf returns the stack trace of a goroutine other than the caller of allStacks, or "" if it is missing.
func stackOf(goroutine, stacks []byte) string {
	start := bytes.Index(stacks, append([]byte("\n"), goroutine...))
	if start < 0 {
		return ""
	}
	stack, _, _ := bytes.Cut(stacks[start+1:], []byte("\n\n"))
	return shortened(string(stack), stackBytes)
}
