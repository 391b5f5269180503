package vez

import (
	"fmt"
	"log/slog"
	"sync"
	"time"

	proto "example.com/vez/vezpb"
)

const warningInterval = 10 * time.Second

// Logger receives the warnings and errors of a client, possibly from several goroutines at once. A *slog.Logger is one.
type Logger interface {
	Warn(message string, args ...any)
	Error(message string, args ...any)
}

type standardLogger struct{}

func (standardLogger) Warn(message string, args ...any)  { slog.Warn(message, args...) }
func (standardLogger) Error(message string, args ...any) { slog.Error(message, args...) }

// loggedError is an error with a text that is safe to print, and of limited length.
type loggedError struct {
	text  string
	cause error
}

func (e loggedError) Error() string { return e.text }
func (e loggedError) Unwrap() error { return e.cause }

// logFailure logs a failed attempt with the job's fields: as an error if Job.ShouldReport says so, else as a warning.
func (c *consumer) logFailure(task *task, delivery *proto.Delivery, result report, text string) {
	job := jobOf(delivery, task, nil)
	isLast := job.IsLastAttempt || task.effects.isLastOfType.Load()
	log := c.client.options.Logger.Warn
	if result.isRejected || isReportable(result.verdict, job.StopReason(), job.Attempts == 0, isLast) {
		log = c.client.options.Logger.Error
	} else if result.isPostponed() {
		return
	}
	fields := []any{
		"vez_queue", c.queue, "vez_type", job.Type, "vez_tenant", job.Tenant, "vez_id", job.ID, "vez_attempt", job.Attempts + 1,
		"error", loggedError{result.failure, result.err},
	}
	if result.stack != "" {
		fields = append(fields, "stack", result.stack)
	}
	log("Queue "+c.queue+": "+text, fields...)
}

// failureLog logs failed messages that nobody awaits: one every 10 seconds, and a count of the rest.
type failureLog struct {
	logger     Logger
	mutex      sync.Mutex
	next       time.Time
	nextStall  time.Time
	suppressed int
}

func (f *failureLog) add(queue string, err error) {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	if time.Now().Before(f.next) {
		f.suppressed++
		return
	}
	f.next = time.Now().Add(warningInterval)
	f.flushLocked()
	f.logger.Warn(fmt.Sprintf("Queue %s: publishing a message failed: %v", queue, err))
}

// stalled logs why messages must be sent again, at most once in each interval.
func (f *failureLog) stalled(queue string, err error) {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	if !time.Now().Before(f.nextStall) {
		f.nextStall = time.Now().Add(warningInterval)
		f.logger.Warn(fmt.Sprintf("Queue %s: publishing is stalled, retrying: %v", queue, err))
	}
}

func (f *failureLog) flush() {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	f.flushLocked()
}

func (f *failureLog) flushLocked() {
	if f.suppressed > 0 {
		f.logger.Warn(fmt.Sprintf("Publishing failed for %d more messages since the last warning", f.suppressed))
		f.suppressed = 0
	}
}
