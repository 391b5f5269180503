package vez

import (
	"fmt"
	"log"
	"sync"
	"time"
)

const warningInterval = 10 * time.Second

// Logger receives the warnings of a client, possibly from several goroutines at once. A *slog.Logger is one.
type Logger interface {
	Warn(message string, args ...any)
}

type standardLogger struct{}

func (standardLogger) Warn(message string, _ ...any) {
	log.Print(message)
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
