package vez

import (
	"slices"
	"time"

	"example.com/vez/internal/worker"
)

// SkipTime advances the monotonic clock of a client's consumers, and lets their timers fire.
func SkipTime(client *Client, skipped time.Duration) {
	liveness.mutex.Lock()
	consumers := slices.DeleteFunc(slices.Clone(liveness.consumers), func(c *consumer) bool { return c.client != client })
	liveness.mutex.Unlock()
	for _, c := range consumers {
		c.apply(func(worker.Now) {
			c.epoch = c.epoch.Add(-skipped)
			c.tick(c.clock())
		})
	}
}

// Beat does what the heartbeat does every second.
var Beat = liveness.beatOnce

// JobOf returns the job of a delivery.
var JobOf = jobOf

// RenewEvery shortens the interval at which a client renews its declarations of schedules.
func RenewEvery(client *Client, interval time.Duration) {
	client.schedules.interval = interval
}
