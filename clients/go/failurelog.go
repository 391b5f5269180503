package vez

import (
	"log"
	"sync"
	"time"
)

const warningInterval = 10 * time.Second

// failureLog logs failed messages for which nobody waits: one every 10 seconds, and the number of the others.
type failureLog struct {
	mutex      sync.Mutex
	next       time.Time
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
	log.Printf("Queue %s: publishing a message failed: %v", queue, err)
}

func (f *failureLog) flush() {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	f.flushLocked()
}

func (f *failureLog) flushLocked() {
	if f.suppressed > 0 {
		log.Printf("Publishing failed for %d more messages since the last warning", f.suppressed)
		f.suppressed = 0
	}
}
