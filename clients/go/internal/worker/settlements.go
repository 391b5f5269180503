package worker

import (
	"bytes"
	"cmp"
	"container/list"
	"fmt"
	"strings"

	"google.golang.org/grpc/codes"

	proto "example.com/vez/vezpb"
)

const (
	// A worker takes no more jobs while this many settlements are unconfirmed, plus two for each slot.
	unconfirmedMax = 1_000

	// The same for nacks, plus one for each slot, so that a worker cannot outrun the queue's on_failure script.
	unconfirmedNacksMax = 32

	// More messages than this are rarely late at the same time.
	lateAcksMax = 1_000

	// For the job's type and the state machine's own errors.
	nackBytes      = 1_536
	rejectionBytes = 4_200

	statusFailed    = proto.SettleStatus_SETTLE_STATUS_FAILED
	statusCancelled = proto.SettleStatus_SETTLE_STATUS_CANCELLED
	statusLeaseLost = proto.SettleStatus_SETTLE_STATUS_LEASE_LOST
)

var nackOutcomes = map[proto.NackResult]OutcomeKind{
	proto.NackResult_NACK_RESULT_RETRYING:  Retrying,
	proto.NackResult_NACK_RESULT_POSTPONED: Postponed,
	proto.NackResult_NACK_RESULT_DEAD:      Dead,
	proto.NackResult_NACK_RESULT_DROPPED:   Cancelled,
}

func isRefused(status proto.SettleStatus) bool {
	return status == statusLeaseLost || status == proto.SettleStatus_SETTLE_STATUS_NOT_FOUND
}

// settlements follows each settlement until the broker has answered it, and derives the attempt's outcome from the answer.
type settlements struct {
	shell                         Shell
	outbound                      *outbound
	unconfirmed, unconfirmedNacks int
	acks                          map[string]*Attempt      // The unconfirmed ones, by message ID.
	lateAcks                      map[string]*list.Element // The broker may be delivering their messages to this worker again.
	lateOrder                     list.List                // The attempts of lateAcks, oldest first.
}

func (s *settlements) isBacklogged(concurrency int) bool {
	return s.unconfirmed >= unconfirmedMax+2*concurrency || s.unconfirmedNacks >= unconfirmedNacksMax+concurrency
}

func (s *settlements) ack(attempt *Attempt, ack *proto.Done, size, bytesMax int) {
	if size += itemBytes; hasEffects(ack) && size > bytesMax { // The broker would end the stream.
		s.reject(attempt, ack, fmt.Sprintf("the total size must be at most %d bytes (server.max_message_bytes), but is %d", bytesMax, size))
	} else {
		s.queue(attempt, Settlement{Ack: ack}, size)
	}
}

// ackAgain acks a delivery if its job has succeeded here, but took longer than its lease. It returns whether it has.
func (s *settlements) ackAgain(delivery *proto.Delivery, now Now) bool {
	attempt := s.acks[delivery.Message.Id]
	if attempt == nil {
		attempt = s.takeLateAck(delivery.Message.Id)
	}
	if attempt == nil {
		return false
	}
	attempt.lease(delivery, now)
	attempt.timesSent = 0
	if attempt.state == ended {
		s.queue(attempt, attempt.settlement, attempt.size)
	}
	return true
}

func (s *settlements) nack(attempt *Attempt, nack *proto.Nack, size int) {
	if jobType := attempt.jobType(); jobType != "" {
		nack.Error = "[" + jobType + "] " + nack.Error
	}
	s.queue(attempt, Settlement{Nack: nack}, itemBytes+nackBytes+size)
}

func (s *settlements) release(attempt *Attempt) {
	s.queue(attempt, Settlement{}, itemBytes)
}

// reject dead-letters a job whose ack cannot be applied, because a retry would repeat its work.
func (s *settlements) reject(attempt *Attempt, ack *proto.Done, why string) {
	attempt.Rejection = "cannot publish the job's messages or store its result: " + prefix(why, 1_024)
	nack := &proto.Nack{Error: attempt.Rejection, Used: ack.Used, WorkedMs: ack.WorkedMs}
	makePermanent(nack)
	size := rejectionBytes
	if len(ack.Used) > 0 {
		size = requestBytes // It is sent alone, so its size need not be known.
	}
	s.nack(attempt, nack, size)
}

func (s *settlements) queue(attempt *Attempt, settlement Settlement, size int) {
	if attempt.state == settling { // It replaces one that has failed.
		s.forget(attempt)
	}
	attempt.state, attempt.settlement, attempt.size, attempt.timesSent = settling, settlement, size, 0
	s.unconfirmed++
	if settlement.Nack != nil {
		s.unconfirmedNacks++
	} else if attempt.isAcked() {
		s.acks[attempt.id] = attempt
	}
	s.outbound.settle(attempt)
}

func (s *settlements) forget(attempt *Attempt) {
	s.unconfirmed--
	if attempt.settlement.Nack != nil {
		s.unconfirmedNacks--
	} else if attempt.isAcked() {
		delete(s.acks, attempt.id)
	}
}

func (s *settlements) answered(item item, status proto.SettleStatus, result proto.NackResult, failure *proto.Failure, now Now) {
	switch attempt := item.attempt; {
	case status == statusFailed:
		s.failed(item, failure)
	case isRefused(status):
		s.refused(item, status, now)
	case attempt.settlement.Nack != nil:
		s.conclude(attempt, cmp.Or(nackOutcomes[result], Unknown))
	case !attempt.isAcked():
		s.conclude(attempt, Released)
	case status == statusCancelled:
		s.shell.Log(NoticeNotPublished, attempt, "")
		s.conclude(attempt, Succeeded)
	default:
		s.conclude(attempt, Succeeded)
	}
}

func (s *settlements) refused(item item, status proto.SettleStatus, now Now) {
	attempt := item.attempt
	switch isLateAck := attempt.isAcked() && status == statusLeaseLost; {
	case !bytes.Equal(item.leaseID, attempt.leaseID):
		s.outbound.settle(attempt) // The message has been delivered to this worker again.
	case attempt.timesSent <= 1 || isLateAck:
		s.lose(attempt)
		s.conclude(attempt, Lost)
		if isLateAck {
			s.rememberLateAck(attempt)
		}
	case attempt.expiresAt <= now.Micros:
		s.lose(attempt)
		s.conclude(attempt, Unknown)
	case attempt.isAcked(): // Under a valid lease, a repeat is refused because the first one was applied.
		s.conclude(attempt, Succeeded)
	case attempt.settlement.Nack == nil:
		s.conclude(attempt, Released)
	default:
		s.conclude(attempt, Unknown)
	}
}

func (s *settlements) rememberLateAck(attempt *Attempt) {
	attempt.Delivery, attempt.Shell = &proto.Delivery{Message: &proto.Message{Id: attempt.id}}, nil // Frees the payload.
	s.lateAcks[attempt.id] = s.lateOrder.PushBack(attempt)
	if len(s.lateAcks) > lateAcksMax {
		s.takeLateAck(s.lateOrder.Front().Value.(*Attempt).id)
	}
}

func (s *settlements) takeLateAck(id string) *Attempt {
	element := s.lateAcks[id]
	if element == nil {
		return nil
	}
	delete(s.lateAcks, id)
	return s.lateOrder.Remove(element).(*Attempt)
}

func (s *settlements) failed(item item, failure *proto.Failure) {
	attempt := item.attempt
	switch nack, code := attempt.settlement.Nack, codes.Code(failure.GetCode()); {
	case failure.GetRetryable() || code == codes.ResourceExhausted || code == codes.Unavailable:
		s.outbound.failed = append(s.outbound.failed, item)
	case hasEffects(attempt.settlement.Ack):
		s.reject(attempt, attempt.settlement.Ack, failure.GetMessage())
	case nack.GetVerdict() != nil && code == codes.InvalidArgument:
		s.shell.Log(NoticeInvalidVerdict, attempt, failure.GetMessage())
		if attempt.isLastOfType && nack.GetPermanent() == nil {
			makePermanent(nack)
		} else {
			nack.Verdict = nil
		}
		s.queue(attempt, attempt.settlement, attempt.size)
	default:
		if attempt.hasBegun {
			s.shell.Log(NoticeUnsettled, attempt, failure.GetMessage())
		}
		s.conclude(attempt, Unknown)
	}
}

// lose notes that the broker no longer knows a job's lease.
func (s *settlements) lose(attempt *Attempt) {
	if attempt.hasBegun && !attempt.isLost {
		attempt.isLost = true
		s.shell.Log(NoticeLeaseLost, attempt, "")
	}
}

// awaitingOutcome returns the started jobs with an unconfirmed settlement. Call it only while there is no stream.
func (s *settlements) awaitingOutcome() (attempts []*Attempt) {
	for _, each := range s.outbound.queued {
		if each.attempt.hasBegun && !each.isExtension {
			attempts = append(attempts, each.attempt)
		}
	}
	return attempts
}

func (s *settlements) giveUp() {
	unconfirmed := s.awaitingOutcome()
	var ids []string
	for _, attempt := range unconfirmed {
		ids = append(ids, attempt.id)
	}
	if len(ids) > 0 {
		s.shell.Log(NoticeUnconfirmed, nil, strings.Join(ids, ", "))
	}
	for _, attempt := range unconfirmed {
		s.conclude(attempt, Unknown)
	}
}

func (s *settlements) conclude(attempt *Attempt, kind OutcomeKind) {
	s.forget(attempt)
	attempt.state = ended
	if attempt.hasBegun && !attempt.hasOutcome {
		attempt.hasOutcome = true
		s.shell.Outcome(attempt, kind, isError(attempt, kind))
	}
}

// isError is true only for a job's first failure and its dead letter, so that retries and verdicts raise no alerts.
func isError(attempt *Attempt, kind OutcomeKind) bool {
	nack := attempt.settlement.Nack
	switch {
	case kind == Dead || attempt.Rejection != "":
		return true
	case kind != Retrying && kind != Unknown || nack == nil || !usesAttempt(nack):
		return false
	case kind == Unknown && (attempt.Delivery.LastAttempt || nack.GetPermanent() != nil):
		return true
	}
	isDeliberate := nack.GetRetryAfter() != nil || nack.GetPause() != nil || attempt.StopReason == StopCancelled
	return !isDeliberate && !attempt.isRetry()
}
