package vez

import "time"

const firstBacklogDelay = 50 * time.Millisecond

// backlog lets the members of one batch wait for room in one queue. They keep their order, while other messages overtake them.
// It is guarded by the mutex of the publisher.
type backlog struct {
	acceptedAt, retryAt time.Time
	delay               time.Duration
	failure             *Error // Nil unless the backlog is full.
}

func (b *backlog) accepted() {
	b.acceptedAt, b.delay, b.failure = time.Now(), 0, nil
}

// hold postpones a member whose tenant's backlog is full, and all later members.
func (s *queueSender) hold(member *Result, failure *Error, now time.Time) {
	// The wait may outlast a retry key. Keep the key only while an unanswered attempt could still reach the broker.
	if !member.isUnknown || member.first.end.Sub(now) < min(s.publisher.timeout, retryWindowMax)/2 {
		member.first, member.isUnknown = nil, false
	}
	if b := member.backlog; !now.Before(b.retryAt) {
		b.delay = max(min(2*b.delay, failure.RetryAfter, retryAfterMax), firstBacklogDelay)
		b.retryAt, b.failure = now.Add(b.delay), failure
		time.AfterFunc(b.delay, s.wake)
	}
}
