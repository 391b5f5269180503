package vez

import (
	"os"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc/codes"

	"example.com/vez/internal/worker"
)

const heartbeatInterval = time.Second

// Health is a liveness check. It returns at once: an [Error] if this process should be restarted, and otherwise nil, even if
// the broker is down or the client has no consumers.
//
// The reason is HANDLERS_HUNG if a consumer has too many abandoned handlers, or WORKER_STALLED if it has been blocked for 30
// seconds. If the broker has rejected a subscription, Health returns that error until Consume is called for the queue again.
//
// If the environment variable VEZ_HEARTBEAT_FILE is set, the process touches that file every second while it has consumers
// and all of them are healthy.
func (c *Client) Health() error {
	return liveness.check(c)
}

func (c *consumer) health() error {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.failure == ErrClosed { // The application has decided that.
		return nil
	}
	if c.failure != nil || c.machine.IsHealthy(c.clock()) {
		return c.failure
	}
	text := "Queue " + c.queue + ": the worker has been blocked for 30 seconds. Restart this process"
	return &Error{Code: codes.Aborted, Reason: "WORKER_STALLED", message: text}
}

func (c *consumer) isRejected() bool {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return c.machine.Failure == worker.Rejected
}

// liveness is shared by all clients, because the process has only one heartbeat file.
var liveness registry

// registry has the consumers that are running, or that have failed and whose client is still open.
type registry struct {
	mutex     sync.Mutex
	consumers []*consumer
	running   int
	stop      chan struct{} // Ends the heartbeat.
}

func (r *registry) add(added *consumer) error {
	file := os.Getenv("VEZ_HEARTBEAT_FILE")
	if file != "" {
		if err := touch(file); err != nil {
			return invalid("VEZ_HEARTBEAT_FILE must name a file that this process can write: %v", err)
		}
	}
	r.remove(func(each *consumer) bool {
		return each.client == added.client && each.queue == added.queue && isClosed(each.ended) && each.isRejected()
	})
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.consumers = append(r.consumers, added)
	if r.running++; r.running == 1 {
		if r.stop = make(chan struct{}); file != "" {
			go r.beat(file, r.stop)
		}
	}
	return nil
}

func (r *registry) finish(ended *consumer) {
	if ended.health() == nil || isClosed(ended.client.nodes.closed) {
		r.remove(func(each *consumer) bool { return each == ended })
	}
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if r.running--; r.running == 0 {
		close(r.stop)
	}
}

func (r *registry) remove(matches func(*consumer) bool) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.consumers = slices.DeleteFunc(r.consumers, matches)
}

// check returns the first error of a client's consumers, or of any consumer for nil.
func (r *registry) check(client *Client) error {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	for _, each := range r.consumers {
		if err := each.health(); err != nil && (client == nil || each.client == client) {
			return err
		}
	}
	return nil
}

func (r *registry) beat(file string, stop <-chan struct{}) {
	ticker := time.NewTicker(heartbeatInterval)
	defer ticker.Stop()
	for {
		select {
		case <-stop:
			return
		case <-ticker.C:
			r.beatOnce(file)
		}
	}
}

func (r *registry) beatOnce(file string) {
	if r.check(nil) == nil {
		touch(file) // After an error, the probe fails.
	}
}

func touch(file string) error {
	created, err := os.OpenFile(file, os.O_WRONLY|os.O_CREATE, 0o666)
	if err != nil {
		return err
	}
	now := time.Now()
	return firstError(created.Close(), os.Chtimes(file, now, now))
}
