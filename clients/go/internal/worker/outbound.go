package worker

import (
	"slices"

	protobuf "google.golang.org/protobuf/proto"

	proto "example.com/vez/vezpb"
)

const (
	// Any broker accepts a request of this size. A larger ack is sent alone.
	requestBytes = 48 * 1024

	// An upper bound for a lease ID with its framing and numbers.
	itemBytes = 64

	// Minimum time between reports of a job's progress.
	progressInterval = second
)

type item struct {
	attempt     *Attempt
	isExtension bool
	leaseID     []byte // Once it is sent.
}

type sent struct {
	items []item // In the order of their results.
	at    Now
}

// outbound has the settlements and extensions of a subscription, from when they are due until the broker has answered them.
type outbound struct {
	queued     []item
	unanswered []sent
	failed     []item // To send again after the next tick.
}

func (o *outbound) settle(attempt *Attempt) {
	o.queued = append(o.queued, item{attempt: attempt})
}

func (o *outbound) extend(attempt *Attempt) {
	if !attempt.isExtensionQueued {
		attempt.isExtensionQueued = true
		o.queued = append(o.queued, item{attempt: attempt, isExtension: true})
	}
}

func (o *outbound) retryFailed() {
	o.queued, o.failed = append(o.queued, o.failed...), nil
}

// requeue takes back the settlements that a stream has not answered. A repeat is harmless: it names the lease.
func (o *outbound) requeue() {
	var items []item
	for _, request := range o.unanswered {
		items = append(items, slices.DeleteFunc(request.items, func(each item) bool { return each.isExtension })...)
	}
	*o = outbound{queued: slices.Concat(items, o.failed, o.queued)}
}

// fill moves as many queued items into a request as fit. It returns nil if there are none. The request has copies of the
// settlements, because the shell encodes it during later events.
func (o *outbound) fill(now Now) *proto.SettleRequest {
	if len(o.queued) == 0 {
		return nil
	}
	request, size := &proto.SettleRequest{}, 0
	var acks, nacks, extends, done, releases []item
	extended := map[*Attempt]bool{}
	for len(o.queued) > 0 {
		next := o.queued[0]
		attempt, itemSize := next.attempt, next.attempt.size
		if next.isExtension && !attempt.needsExtension() {
			attempt.isExtensionQueued = false
			pop(&o.queued)
			continue
		} else if next.isExtension {
			itemSize = itemBytes + len(attempt.progress)
		}
		// The broker applies a nack before an extension of the same request, which would lose the last progress.
		if size > 0 && size+itemSize > requestBytes || extended[attempt] {
			break
		}
		size += itemSize
		pop(&o.queued)
		if next.leaseID = attempt.leaseID; next.isExtension {
			extended[attempt] = true
			extends, request.Extends = append(extends, next), append(request.Extends, attempt.extension(now))
			continue
		}
		attempt.timesSent++
		switch ack := attempt.settlement.Ack; {
		case attempt.settlement.Nack != nil:
			nack := protobuf.Clone(attempt.settlement.Nack).(*proto.Nack)
			nack.LeaseId = attempt.leaseID
			nacks, request.Nacks = append(nacks, next), append(request.Nacks, nack)
		case ack == nil:
			releases, request.Releases = append(releases, next), append(request.Releases, attempt.leaseID)
		case hasEffects(ack) || len(ack.Used) > 0 || ack.WorkedMs != nil:
			ack = &proto.Done{LeaseId: attempt.leaseID, WorkedMs: ack.WorkedMs, Used: ack.Used, Publish: ack.Publish, Result: ack.Result}
			done, request.Done = append(done, next), append(request.Done, ack)
		default:
			acks, request.Acks = append(acks, next), append(request.Acks, attempt.leaseID)
		}
	}
	if size == 0 {
		return nil
	}
	// The broker answers in this order.
	o.unanswered = append(o.unanswered, sent{slices.Concat(acks, nacks, extends, done, releases), now})
	return request
}

// needsExtension is true for a job that has ended without an ack only if it must leave its last progress for the next attempt.
func (a *Attempt) needsExtension() bool {
	if a.HasSlot() {
		return !a.isLost
	}
	return a.hasNewProgress() && !a.isAcked()
}

func (a *Attempt) extension(now Now) *proto.Extend {
	a.isExtensionQueued = false
	a.extended(now.Micros)
	extension := &proto.Extend{LeaseId: a.leaseID, DurationMs: uint64(a.visibilityMs)}
	if a.Delivery.KeepsResult && len(a.progress) > 0 { // Also if unchanged: an extension can get lost.
		extension.Progress, a.progressAt = a.progress, now.Micros+progressInterval
	}
	a.sentProgress = a.progress
	return extension
}
