package vez

import (
	"math/rand/v2"
	"time"
)

const (
	initialBackoff = 20 * time.Millisecond
	maxBackoff     = time.Second

	// The backoff is reset after this time without a failure.
	backoffResetTime = 10 * time.Second
)

// backoff is an exponential backoff with jitter, so that clients do not all reconnect at once.
type backoff struct {
	last           time.Duration
	failedAt       time.Time
	justReachedMax bool // Whether the delay has just reached its maximum, which callers log.
}

// next records a failure, and returns the delay before the next attempt.
func (b *backoff) next() time.Duration {
	now := time.Now()
	before := b.last
	b.last = min(2*before, maxBackoff)
	if now.Sub(b.failedAt) > backoffResetTime {
		b.last = initialBackoff
	}
	b.justReachedMax = before < maxBackoff && b.last == maxBackoff
	b.failedAt = now
	return b.last/2 + rand.N(b.last/2)
}
