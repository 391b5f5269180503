package vez

import (
	"cmp"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"time"

	"example.com/vez/internal/worker"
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

var noticeTexts = map[worker.Notice]string{
	worker.NoticeAbandoned: "the handler of message {job} ignores the stop signal ({reason}), so it is abandoned and its slot is " +
		"replaced. It may overlap with the next attempt. Pass the context to its blocking calls",
	worker.NoticeDeclined: "declined message {job}: {detail}. The broker offers such jobs again without counting an attempt. If " +
		"no deployment is in progress, update the workers of this queue, or cancel the jobs",
	worker.NoticeIgnoresStop: "the handler of message {job} ignores the stop signal ({reason}) and may overlap with the next " +
		"delivery. Return when the context is done",
	worker.NoticeLeaseLost: "lost the lease of message {job}, so the job may run twice. If this process was paused or cut off from " +
		"the broker, raise the queue's visibility timeout",
	worker.NoticeReturnedAfterStop: "the handler of message {job} returned after the stop signal ({reason}), so the job counts " +
		"as done. To abort a job, return an error",
	worker.NoticeTooManyAbandoned: "{detail} abandoned handlers are still running, so the worker is shutting down. Run it under " +
		"a supervisor that restarts it, and fix the handlers that hang",
	worker.NoticeInvalidResponse: "reconnecting because the broker sent an invalid response ({detail}). Check its version",
	worker.NoticeInvalidVerdict:  "the verdict for message {job} is invalid, so this is an ordinary failure: {detail}",
	worker.NoticeNotPublished:    "job {job} was cancelled, so its messages were not published",
	worker.NoticeQueueMissing:    "the queue does not exist. The worker will start once the queue is declared",
	worker.NoticeRejected:        "the worker stopped and will take no more jobs: {detail}",
	worker.NoticeSkipped:         "skipped message {job} because its lease could not be confirmed before the job started",
	worker.NoticeStalled:         "reconnecting because the broker has not responded to acks or lease extensions for {detail}",
	worker.NoticeUnconfirmed:     "the broker did not confirm the outcome of these jobs, so they may run again: {detail}",
	worker.NoticeUnreachable:     "cannot receive messages, retrying: {detail}",
	worker.NoticeUnsettled:       "cannot settle message {job}, so it may run again: {detail}",
}

func noticeText(notice worker.Notice, attempt *worker.Attempt, detail string) string {
	var job, reason string
	if attempt != nil { // A handler can notice its timeout before the state machine does.
		job, reason = label(attempt.Delivery), string(cmp.Or(attempt.StopReason, worker.StopTimeout))
	}
	return strings.NewReplacer("{job}", job, "{reason}", reason, "{detail}", detail).Replace(noticeTexts[notice])
}

// label identifies a job in the log.
func label(delivery *proto.Delivery) string {
	if delivery.Message.Type == "" {
		return delivery.Message.Id
	}
	return delivery.Message.Id + " [" + delivery.Message.Type + "]"
}

// fieldsOf returns the attributes for a log record about a job.
func (c *consumer) fieldsOf(delivery *proto.Delivery) []any {
	job := jobOf(delivery)
	return []any{"vez_queue", c.queue, "vez_type", job.Type, "vez_tenant", job.Tenant, "vez_id", job.ID, "vez_attempt", job.Attempts + 1}
}

// warn calls the logger, so the caller must not hold the consumer's mutex.
func (c *consumer) warn(format string, values ...any) {
	c.client.warn("Queue %s: %s", c.queue, fmt.Sprintf(format, values...))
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
