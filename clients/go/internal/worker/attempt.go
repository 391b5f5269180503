package worker

import (
	"bytes"
	"cmp"
	"container/list"

	proto "example.com/vez/vezpb"
)

// Micros is a duration, or a time of the monotonic clock, in microseconds.
type Micros int64

const (
	millisecond Micros = 1_000
	second      Micros = 1_000_000
	never       Micros = 1 << 52

	// Maximum time between extensions. When a connection breaks, the broker ends its leases after 10 seconds, but it may
	// notice this long after the client has extended them over a new connection.
	extendMsMax = 5_000

	// The range of a queue's visibility timeout.
	visibilityMsMin = 1_000
	visibilityMsMax = 43_200_000
)

// Now is a reading of both clocks.
type Now struct {
	Micros Micros
	WallMs int64 // Unlike the monotonic clock, it advances while the machine is suspended.
}

type state int

const (
	prefetched state = iota // Waits for a slot.
	starting                // Has a slot, and waits for the shell to call its handler.
	confirming              // Has a slot, and waits for an extension to confirm its lease.
	running
	stopping // Its handler has the stop signal.
	settling // Waits for the broker's answer.
	ended
)

// Settlement is an ack or a nack. With neither, it is a release.
type Settlement struct {
	Ack  *proto.Done
	Nack *proto.Nack
}

// Attempt is a message from its delivery until the broker has answered its settlement. The shell changes only the field Shell.
type Attempt struct {
	Shell       any // The shell's own data about the job.
	Delivery    *proto.Delivery
	StopReason  StopReason // The first one, except that any other replaces StopLeaseLost.
	IsAbandoned bool       // Whether it was settled while its handler still ran.
	Rejection   string     // Why its ack was turned into a nack.

	id           string
	state        state
	slot         *list.Element // Its place in StateMachine.slots.
	arrivalTick  int
	isSingle     bool   // Whether its queue or its type allows only one attempt.
	needsClaim   bool   // Whether it must not start before the broker has confirmed an extension.
	startedAt    Micros // When it was handed to the shell, and then when its handler was called.
	hasBegun     bool   // Whether its handler has been called.
	timeoutAt    Micros
	isLastOfType bool    // The broker does not know this, so a failure must be made permanent.
	backoffMs    *uint64 // The retry delay of its type.
	graceEndsAt  Micros

	leaseID             []byte
	isLost              bool
	visibilityMs        int64
	startByMs           int64 // By the wall clock.
	expiresAt, extendAt Micros
	isExtensionQueued   bool

	progress, sentProgress []byte
	progressAt             Micros // When the next report of its progress may be sent.

	settlement Settlement
	size       int // An upper bound for the encoded settlement, in bytes.
	timesSent  int // Of the settlement.
	hasOutcome bool
}

func newAttempt(delivery *proto.Delivery, now Now) *Attempt {
	a := &Attempt{id: delivery.Message.Id, timeoutAt: never, graceEndsAt: never}
	a.lease(delivery, now)
	return a
}

// lease continues under the lease of a delivery. docs/reference/clients.md has the rule for late deliveries.
func (a *Attempt) lease(delivery *proto.Delivery, now Now) {
	if !a.hasBegun {
		a.Delivery, a.progress, a.sentProgress = delivery, delivery.Progress, delivery.Progress
	}
	a.leaseID, a.isLost = delivery.LeaseId, false
	a.visibilityMs = int64(min(max(cmp.Or(delivery.VisibilityTimeoutMs, delivery.LeaseMs), visibilityMsMin), visibilityMsMax))
	var leftMs int64
	// The difference wraps around if the deadline has passed.
	if untilDeadline := delivery.ClientDeadlineMs - uint64(now.WallMs); untilDeadline <= uint64(a.visibilityMs) {
		leftMs = int64(min(untilDeadline, delivery.LeaseMs))
	}
	// If the connection breaks, the broker takes an unstarted message back before its deadline.
	a.startByMs = now.WallMs + leftMs - (a.visibilityMs - a.extendMs())
	leasedAt := now.Micros - Micros(min(a.visibilityMs-leftMs, a.visibilityMs/2))*millisecond
	a.confirmed(leasedAt)
	a.extended(leasedAt)
}

func (a *Attempt) extendMs() int64 {
	return min(a.visibilityMs/2, extendMsMax) // The other half of the lease is for delays.
}

func (a *Attempt) confirmed(at Micros) {
	a.expiresAt = at + Micros(a.visibilityMs)*millisecond
}

func (a *Attempt) extended(at Micros) {
	a.extendAt = at + Micros(a.extendMs())*millisecond
}

// mayStart returns whether the lease is known to be valid. The upper bound detects a clock that was set back.
func (a *Attempt) mayStart(now Now) bool {
	leftMs := a.startByMs - now.WallMs
	return 0 < leftMs && leftMs <= a.visibilityMs
}

func (a *Attempt) limitTime(timeoutMs uint64) {
	if 0 < timeoutMs && timeoutMs < uint64(never/millisecond) {
		a.timeoutAt = min(a.timeoutAt, a.startedAt+Micros(timeoutMs)*millisecond)
	}
}

// HasSlot returns whether the job is running, or about to.
func (a *Attempt) HasSlot() bool {
	return a.state != prefetched && a.state != settling && a.state != ended
}

// jobType returns the message's type, with a bounded length.
func (a *Attempt) jobType() string {
	return prefix(a.Delivery.Message.Type, 128)
}

func (a *Attempt) hasNewProgress() bool {
	return a.Delivery.KeepsResult && !bytes.Equal(a.progress, a.sentProgress) && !a.isLost
}

func (a *Attempt) isRetry() bool {
	return a.Delivery.Message.Metadata.GetAttempts() != 0
}

// mustReportStart returns whether it matters that the broker knows exactly if this job was running when its worker was lost.
func (a *Attempt) mustReportStart() bool {
	return a.needsClaim || a.Delivery.LastAttempt || a.isRetry()
}

func (a *Attempt) isAcked() bool {
	return a.settlement.Ack != nil
}

// hasEffects returns whether an ack, which may be nil, publishes messages or stores a result.
func hasEffects(ack *proto.Done) bool {
	return len(ack.GetPublish()) > 0 || len(ack.GetResult()) > 0
}

func usesAttempt(nack *proto.Nack) bool {
	return nack.GetSnooze() == nil && nack.GetDecline() == nil && nack.GetPause().GetLimit() == ""
}

func makePermanent(nack *proto.Nack) {
	nack.Verdict = &proto.Nack_Permanent{Permanent: &proto.Permanent{}}
}

// prefix returns at most the first count runes of a text.
func prefix(text string, count int) string {
	for offset := range text {
		if count--; count < 0 {
			return text[:offset]
		}
	}
	return text
}

// pop removes the first element of a queue, and clears it so that the array does not keep a payload alive.
func pop[T any](queue *[]T) (first T) {
	first, (*queue)[0] = (*queue)[0], first
	*queue = (*queue)[1:]
	return first
}
