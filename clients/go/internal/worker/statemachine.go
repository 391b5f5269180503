// Package worker has the logic of a subscription, without I/O, goroutines or clock.
//
// Every client has the same state machine, and passes the scenarios in clients/conformance/worker. Change them together.
// Maps are never iterated, so that the order of actions is deterministic.
package worker

import (
	"bytes"
	"container/list"
	"fmt"
	"slices"
	"strconv"

	"google.golang.org/grpc/codes"

	proto "example.com/vez/vezpb"
)

// TickInterval is how often the shell calls [StateMachine.Tick].
const TickInterval = 200 * millisecond

const (
	grace          = 5 * second // How long a handler has to stop before its job is settled without it.
	lastAnswers    = 5 * second // How long a worker without running jobs waits for answers before it ends.
	lastStatus     = second     // How long it then waits for the broker to end the stream.
	stallMin       = 5 * second // A stream is replaced if the broker confirms nothing within the timeout, but never sooner.
	tickCountedMax = second     // So that a frozen process does not blame the broker.
	liveness       = 30 * second
	reminder       = 60 * second // How often a warning about a lasting condition is repeated.
	shortJob       = 5 * millisecond
	backoffMin     = 20 * millisecond
	backoffMax     = second
	backoffReset   = 10 * second

	abandonedMin     = 4 // A worker ends once it has as many abandoned handlers as slots, but at least this many.
	declinedTypesMax = 100
	secondsMax       = 253_370_764_800 // The start of the year 9999. Date libraries end soon after it.
)

var finalCodes = []codes.Code{
	codes.InvalidArgument, codes.PermissionDenied, codes.FailedPrecondition, codes.Unimplemented, codes.Unauthenticated,
}

// Options configure a state machine.
type Options struct {
	Concurrency     int
	Timeout         Micros // The client's.
	ShutdownTimeout Micros
	Prefetch        *int // How many messages may wait for a slot; nil to adapt it to the jobs.
	ReportedStarts  int  // How many jobs of a stream start only with a report. See maySkipReport.
}

// DefaultReportedStarts is the value of Options.ReportedStarts outside of tests.
const DefaultReportedStarts = 256

type link int

const (
	linkConnecting link = iota
	linkOpen
	linkClosing
	linkClosed
)

// StateMachine has an exported method for each event. It is not safe for concurrent use.
//
// At first, the shell opens a stream. After each event, it calls Writable as soon as it can send, until that returns nil.
type StateMachine struct {
	// The shell only reads these.
	IsDraining, HasEnded bool
	Failure              Failure

	shell       Shell
	options     Options
	outbound    outbound
	settlements settlements
	window      prefetchWindow

	attempts   map[string]*Attempt // By message ID, until they are settled.
	prefetched []*Attempt
	slots      list.List // Of attempts, in the order in which the slots were taken.
	abandoned  int       // Handlers that still run although their jobs are settled.

	ticks, startedTick             int
	tickedAt, remindedAt, failedAt Micros
	declinedTypes                  map[string]bool // Those that were logged since remindedAt.
	isQueueMissing                 bool            // Whether that was logged since then.
	backoff                        Micros
	isBlocked                      bool   // Whether the shell does not get to call handlers.
	stopAt, endAt                  Micros // When handlers get the stop signal, and when answers are given up.

	// The stream
	link                              link
	bytesMax                          int
	credit, starts, reportedAbandoned int
	stalled                           Micros
	unreported                        *Attempt // The job that has started last, until the broker knows.
	mustReportNext                    bool
}

// New returns the state machine of a worker whose shell is opening its first stream.
func New(shell Shell, options Options, now Now) *StateMachine {
	m := &StateMachine{
		shell: shell, options: options, attempts: map[string]*Attempt{}, declinedTypes: map[string]bool{},
		tickedAt: now.Micros, remindedAt: now.Micros, failedAt: now.Micros,
		backoff: backoffMin, stopAt: never, endAt: never, bytesMax: requestBytes,
	}
	m.settlements = settlements{shell: shell, outbound: &m.outbound, acks: map[string]*Attempt{}, lateAcks: map[string]*list.Element{}}
	return m
}

// IsHealthy returns whether restarting the process would be pointless. It does not depend on the broker being reachable.
func (m *StateMachine) IsHealthy(now Now) bool {
	isAlive := m.HasEnded || now.Micros-m.tickedAt < liveness && !m.isBlocked
	return isAlive && m.Failure == ""
}

// The stream

// Opened reports that the broker has accepted the stream, and has stated its limit for a request.
func (m *StateMachine) Opened(bytesMax int) {
	if m.link == linkConnecting {
		m.link, m.bytesMax = linkOpen, bytesMax
		for _, attempt := range m.inSlots() { // The leases of the previous stream may soon end.
			m.outbound.extend(attempt)
			m.unreported = attempt
		}
	}
}

// Closed reports that the stream has ended, or could not be opened.
func (m *StateMachine) Closed(code codes.Code, why string, now Now) {
	if m.HasEnded {
		return
	}
	m.leaveStream(linkClosed)
	if slices.Contains(finalCodes, code) {
		m.Failure = Rejected
		m.shell.Log(NoticeRejected, nil, why)
		m.Shutdown(m.options.ShutdownTimeout, now)
	}
	m.endIfDrained(now)
	if m.HasEnded || m.Failure == Rejected {
		return
	}
	delay := m.backoff
	if now.Micros-m.failedAt > backoffReset {
		delay = backoffMin
	}
	m.backoff, m.failedAt = min(2*delay, backoffMax), now.Micros
	if code == codes.NotFound && !m.isQueueMissing {
		m.isQueueMissing = true
		m.shell.Log(NoticeQueueMissing, nil, "")
	} else if code != codes.NotFound && delay < m.backoff && m.backoff == backoffMax { // Once per outage, after about a second.
		m.shell.Log(NoticeUnreachable, nil, why)
	}
	m.link = linkConnecting
	m.shell.Connect(delay)
}

func (m *StateMachine) disconnect(notice Notice, detail string) {
	m.shell.Log(notice, nil, detail)
	m.leaveStream(linkClosing)
	m.shell.Disconnect()
}

func (m *StateMachine) leaveStream(link link) {
	m.link = link
	m.credit, m.starts, m.stalled, m.reportedAbandoned, m.unreported = 0, 0, 0, 0, nil
	m.outbound.requeue()
	m.releasePrefetched(nil) // After a leader change, they would stay leased.
}

// Writable returns a request with all that the broker must know now, or nil if there is nothing.
func (m *StateMachine) Writable(now Now) *proto.SubscribeRequest {
	if m.link != linkOpen {
		return nil
	}
	for len(m.prefetched) > 0 && m.freeSlots() > 0 {
		m.startNext(now)
	}
	request := &proto.SubscribeRequest{Settle: m.outbound.fill(now), ClientTimeMs: uint64(now.WallMs)}
	if m.unreported != nil {
		// If the process now crashes, only the jobs that were started count a loss.
		request.Started, m.unreported = m.unreported.leaseID, nil
	}
	if m.reportedAbandoned != m.abandoned {
		count := uint32(m.abandoned)
		request.AbandonedHandlers, m.reportedAbandoned = &count, m.abandoned
	}
	// Credit comes last, or the broker could deliver messages that later requests settle.
	if len(m.outbound.queued) == 0 {
		request.Credit = uint64(m.wantedCredit(now))
		m.credit += int(request.Credit)
	}
	if request.Settle == nil && request.Started == nil && request.AbandonedHandlers == nil && request.Credit == 0 {
		return nil
	}
	return request
}

func (m *StateMachine) wantedCredit(now Now) int {
	if m.IsDraining || m.settlements.isBacklogged(m.options.Concurrency) {
		return 0
	}
	missing := m.freeSlots() - len(m.prefetched) - m.credit
	if m.options.Prefetch != nil {
		return max(0, missing+*m.options.Prefetch)
	}
	return max(0, missing+m.window.size(now.Micros))
}

// Response handles a response of the broker, which may be invalid.
func (m *StateMachine) Response(response *proto.SubscribeResponse, now Now) {
	if m.link != linkOpen {
		return
	}
	if violation := m.violation(response); violation != "" {
		m.disconnect(NoticeInvalidResponse, violation)
		return
	}
	failedBefore := len(m.outbound.failed)
	for _, answer := range response.Settled {
		m.answered(answer, now)
	}
	if len(response.Settled) > 0 && len(m.outbound.failed) == failedBefore {
		m.stalled = 0
	}
	for _, delivery := range response.Deliveries {
		m.delivered(delivery, now)
	}
	if len(response.Stopped) > 0 {
		stopped := map[string]bool{}
		for _, leaseID := range response.Stopped {
			stopped[string(leaseID)] = true
		}
		m.releasePrefetched(stopped)
		for _, attempt := range m.inSlots() {
			if stopped[string(attempt.leaseID)] {
				m.stop(attempt, StopCancelled, now)
			}
		}
	}
	m.proceed(now)
}

func (m *StateMachine) violation(response *proto.SubscribeResponse) string {
	isUnknown := func(status proto.SettleStatus) bool {
		return status == 0 || proto.SettleStatus_name[int32(status)] == ""
	}
	for i, answer := range response.Settled {
		if i >= len(m.outbound.unanswered) || answer.Failure == nil &&
			(len(answer.Results) < len(m.outbound.unanswered[i].items) || slices.ContainsFunc(answer.Results, isUnknown)) {
			return "results that do not match the settlements"
		}
	}
	if len(response.Deliveries) > m.credit {
		return "more deliveries than requested"
	}
	for _, each := range response.Deliveries {
		at := each.Message.GetTimestamps().GetPublishedAt()
		isValidTime := 0 <= at.GetSeconds() && at.GetSeconds() < secondsMax && 0 <= at.GetNanos() && at.GetNanos() < 1e9
		if len(each.LeaseId) == 0 || each.Message.GetId() == "" || !isValidTime {
			return "an incomplete delivery"
		}
	}
	return ""
}

// Starting jobs

func (m *StateMachine) delivered(delivery *proto.Delivery, now Now) {
	m.credit--
	if before := m.attempts[delivery.Message.Id]; before != nil && before.HasSlot() { // The job continues under the new lease.
		m.settlements.lose(before)
		before.lease(delivery, now)
		m.releasePrefetched(nil) // The report would count them as started.
		m.unreported = before
		m.resume(before, now)
	} else if !m.settlements.ackAgain(delivery, now) {
		if before != nil {
			m.prefetched = slices.DeleteFunc(m.prefetched, func(each *Attempt) bool { return each == before })
		}
		attempt := newAttempt(delivery, now)
		attempt.arrivalTick = m.ticks
		attempt.isSingle = delivery.MaxAttempts == 1 || m.shell.AllowsOneAttempt(delivery.Message.GetType())
		// A report of the start could be lost with the worker or the leader, but an extension is durable.
		attempt.needsClaim = attempt.isSingle || delivery.Losses > 0
		m.attempts[attempt.id], m.prefetched = attempt, append(m.prefetched, attempt)
	}
}

func (m *StateMachine) freeSlots() int {
	return m.options.Concurrency - m.slots.Len()
}

// inSlots returns a copy, so that the caller can free slots while it iterates.
func (m *StateMachine) inSlots() []*Attempt {
	attempts := make([]*Attempt, 0, m.slots.Len())
	for slot := m.slots.Front(); slot != nil; slot = slot.Next() {
		attempts = append(attempts, slot.Value.(*Attempt))
	}
	return attempts
}

// proceed starts the jobs that need not wait for the next request, or else proceeds with the shutdown.
func (m *StateMachine) proceed(now Now) {
	if m.IsDraining {
		m.releasePrefetched(nil)
		m.endIfDrained(now)
	}
	for len(m.prefetched) > 0 && m.freeSlots() > 0 && m.maySkipReport(m.prefetched[0]) {
		m.startNext(now)
	}
}

// maySkipReport returns whether a job may start before a request has reported that, which would take longer than a short job.
//
// If the worker is lost meanwhile, the broker blames the oldest unsettled job. That can be wrong only a few times for the
// same job, because a new stream reports its first starts, and because a job with a loss is reported.
func (m *StateMachine) maySkipReport(attempt *Attempt) bool {
	return m.starts >= m.options.ReportedStarts && 0 < m.window.jobTime && m.window.jobTime < shortJob &&
		!(attempt.mustReportStart() || m.mustReportNext)
}

func (m *StateMachine) startNext(now Now) {
	attempt := pop(&m.prefetched)
	m.unreported, attempt.slot = attempt, m.slots.PushBack(attempt)
	m.starts++
	m.startedTick = m.ticks
	m.mustReportNext = attempt.mustReportStart() // So that its ack is sent before another job can crash.
	if attempt.needsClaim {
		m.confirm(attempt, now)
	} else {
		m.start(attempt, now)
	}
}

func (m *StateMachine) confirm(attempt *Attempt, now Now) {
	attempt.state = confirming
	attempt.confirmed(now.Micros) // The broker gets one visibility timeout to answer.
	m.outbound.extend(attempt)
}

func (m *StateMachine) start(attempt *Attempt, now Now) {
	attempt.state, attempt.startedAt = starting, now.Micros
	m.shell.Start(attempt)
}

func (m *StateMachine) resume(attempt *Attempt, now Now) {
	if attempt.state == confirming && !attempt.needsClaim && attempt.mayStart(now) {
		m.start(attempt, now)
	}
}

// Begin reports that the shell is about to call a handler, and returns whether it may. If not, Start may be repeated later.
func (m *StateMachine) Begin(attempt *Attempt, now Now) bool {
	if attempt.state != starting {
		return false
	}
	if !attempt.mayStart(now) {
		m.confirm(attempt, now)
		m.releasePrefetched(nil) // Each would need a round trip too, while newer ones grow as old.
		return false
	}
	attempt.state, attempt.startedAt, attempt.hasBegun = running, now.Micros, true
	attempt.limitTime(attempt.Delivery.TimeoutMs)
	return true
}

// releasePrefetched releases the prefetched messages with these lease IDs, or all for nil.
func (m *StateMachine) releasePrefetched(only map[string]bool) {
	for range len(m.prefetched) {
		if attempt := pop(&m.prefetched); only == nil || only[string(attempt.leaseID)] {
			m.release(attempt)
		} else {
			m.prefetched = append(m.prefetched, attempt)
		}
	}
}

// Running jobs

// Limit reports that the job's type has a timeout, 0 for none, allows no further attempt, or has a retry delay.
func (m *StateMachine) Limit(attempt *Attempt, timeoutMs uint64, isLastAttempt bool, backoffMs *uint64) {
	if attempt.HasSlot() {
		attempt.limitTime(timeoutMs)
		attempt.isLastOfType = attempt.isLastOfType || isLastAttempt
		if backoffMs != nil {
			attempt.backoffMs = backoffMs
		}
	}
}

// Progress reports a handler's progress.
func (m *StateMachine) Progress(attempt *Attempt, value []byte) {
	if attempt.HasSlot() {
		attempt.progress = value
	}
}

// Returned reports that a handler has ended. The result is an ack or a nack without lease ID and worker time, and size is at
// least its encoded size.
func (m *StateMachine) Returned(attempt *Attempt, result Settlement, size int, now Now) {
	if attempt.IsAbandoned {
		m.abandoned--
		return
	}
	if ack := result.Ack; ack == nil {
		m.fail(attempt, result.Nack, size, now)
	} else {
		m.window.succeeded(now.Micros-attempt.startedAt, now.Micros)
		// For a cancelled job with messages, the broker's answer decides what is logged.
		if attempt.StopReason != "" && !(attempt.StopReason == StopCancelled && len(ack.Publish) > 0) {
			m.shell.Log(NoticeReturnedAfterStop, attempt, "")
		}
		m.vacate(attempt)
		ack.WorkedMs = workedMs(attempt, now)
		m.settlements.ack(attempt, ack, size, m.bytesMax)
	}
	m.proceed(now)
}

func (m *StateMachine) fail(attempt *Attempt, nack *proto.Nack, size int, now Now) {
	if attempt.hasNewProgress() { // The next attempt needs it.
		m.outbound.extend(attempt)
	}
	// The failure is not the job's fault, but a job with a single attempt must not start again.
	if (attempt.StopReason == StopShutdown || attempt.StopReason == StopLeaseLost) && !attempt.isSingle {
		m.release(attempt)
		return
	}
	if attempt.isLastOfType && usesAttempt(nack) {
		makePermanent(nack)
	}
	nack.BackoffMs = attempt.backoffMs // With any verdict, because an invalid one becomes an ordinary failure.
	jobType, isDeclined := attempt.jobType(), nack.GetDecline() != nil
	if nack.Abandoned || isDeclined {
		nack.JobType = jobType
	}
	if isDeclined && !m.declinedTypes[jobType] && len(m.declinedTypes) < declinedTypesMax {
		m.declinedTypes[jobType] = true
		m.shell.Log(NoticeDeclined, attempt, nack.Error)
	}
	m.vacate(attempt)
	nack.WorkedMs = workedMs(attempt, now)
	m.settlements.nack(attempt, nack, size)
	if nack.GetPause() != nil {
		m.releasePrefetched(nil) // The pause may apply to them.
	}
}

// workedMs returns how long the handler has worked, or nil if the broker need not know.
func workedMs(attempt *Attempt, now Now) *uint64 {
	if !attempt.Delivery.Timed {
		return nil
	}
	millis := uint64((now.Micros-attempt.startedAt)/millisecond) + 1
	return &millis
}

func (m *StateMachine) vacate(attempt *Attempt) {
	if attempt.slot != nil {
		m.slots.Remove(attempt.slot)
	}
	delete(m.attempts, attempt.id)
}

func (m *StateMachine) release(attempt *Attempt) {
	m.vacate(attempt)
	m.settlements.release(attempt)
}

// Answers

func (m *StateMachine) answered(answer *proto.SettleResponse, now Now) {
	request, nackResults := pop(&m.outbound.unanswered), answer.NackResults
	m.window.answered(now.Micros - request.at.Micros)
	failures := map[int]*proto.Failure{}
	for _, each := range answer.Failures {
		failures[int(each.Index)] = each.Failure
	}
	for index, item := range request.items {
		attempt, status := item.attempt, statusFailed
		if answer.Failure == nil {
			status = answer.Results[index]
		}
		if item.isExtension {
			if attempt.HasSlot() && bytes.Equal(item.leaseID, attempt.leaseID) {
				m.extensionAnswered(attempt, status, request.at, now)
			}
			continue
		}
		var nackResult proto.NackResult
		if attempt.settlement.Nack != nil && len(nackResults) > 0 {
			nackResult, nackResults = nackResults[0], nackResults[1:]
		}
		failure, isListed := failures[index]
		if !isListed {
			failure = answer.Failure
		}
		m.settlements.answered(item, status, nackResult, failure, now)
		if attempt.settlement.Nack.GetPause() != nil && len(m.prefetched) > m.freeSlots() {
			m.releasePrefetched(nil) // They were on their way when the pause began.
		}
	}
}

func (m *StateMachine) extensionAnswered(attempt *Attempt, status proto.SettleStatus, sentAt, now Now) {
	switch {
	case isRefused(status):
		m.settlements.lose(attempt)
		m.stop(attempt, StopLeaseLost, now)
	case status == statusCancelled:
		attempt.confirmed(now.Micros)
		m.stop(attempt, StopCancelled, now)
	case status != statusFailed:
		attempt.confirmed(now.Micros)
		attempt.startByMs = sentAt.WallMs + attempt.visibilityMs // The answer may have waited unread.
		attempt.needsClaim = false
		m.resume(attempt, now)
	}
}

// Time

// Tick reports that another [TickInterval] has passed.
func (m *StateMachine) Tick(now Now) {
	if m.HasEnded {
		return
	}
	if m.link == linkOpen && len(m.outbound.unanswered)+len(m.outbound.failed) > 0 {
		m.stalled += min(now.Micros-m.tickedAt, tickCountedMax)
	} else {
		m.stalled = 0
	}
	m.ticks, m.tickedAt = m.ticks+1, now.Micros
	if now.Micros-m.remindedAt >= reminder {
		m.remindedAt, m.isQueueMissing = now.Micros, false
		clear(m.declinedTypes)
	}
	if m.stalled >= max(m.options.Timeout, stallMin) {
		m.disconnect(NoticeStalled, fmt.Sprint(m.stalled/second, " s"))
	}
	m.outbound.retryFailed()
	if m.isPrefetchStale(now) {
		m.releasePrefetched(nil)
	}
	m.isBlocked = false
	for _, attempt := range m.inSlots() {
		m.watch(attempt, now)
	}
	if m.abandoned >= max(m.options.Concurrency, abandonedMin) && !m.IsDraining {
		m.Failure = TooManyAbandoned
		m.shell.Log(NoticeTooManyAbandoned, nil, strconv.Itoa(m.abandoned))
		m.Shutdown(m.options.ShutdownTimeout, now)
	}
	m.proceed(now)
}

// isPrefetchStale returns whether another worker would get to the prefetched messages sooner.
func (m *StateMachine) isPrefetchStale(now Now) bool {
	// Deliveries that are on their way would overtake the released messages.
	if len(m.prefetched) <= m.freeSlots() || m.credit > 0 && len(m.outbound.unanswered) > 0 {
		return false
	}
	oldest := m.prefetched[0]
	if m.options.Prefetch != nil {
		return !oldest.mayStart(now)
	}
	// Counted in ticks, so that a short pause of the process releases nothing.
	return m.ticks-min(oldest.arrivalTick, m.startedTick) >= 2
}

func (m *StateMachine) watch(attempt *Attempt, now Now) {
	switch {
	case attempt.timeoutAt <= now.Micros:
		m.stop(attempt, StopTimeout, now)
	case m.stopAt <= now.Micros:
		m.stop(attempt, StopShutdown, now)
	case attempt.expiresAt <= now.Micros:
		m.stop(attempt, StopLeaseLost, now)
	}
	if attempt.graceEndsAt <= now.Micros {
		m.endGrace(attempt, now)
	}
	m.isBlocked = m.isBlocked || attempt.state == starting && now.Micros-attempt.startedAt >= liveness
	isDue := attempt.extendAt <= now.Micros || attempt.progressAt <= now.Micros && attempt.hasNewProgress()
	if attempt.HasSlot() && isDue && !attempt.isLost {
		m.outbound.extend(attempt)
	}
}

func (m *StateMachine) endGrace(attempt *Attempt, now Now) {
	attempt.graceEndsAt = never
	if attempt.StopReason == StopTimeout || attempt.StopReason == StopCancelled {
		m.shell.Log(NoticeAbandoned, attempt, "")
	} else {
		m.shell.Log(NoticeIgnoresStop, attempt, "")
	}
	if attempt.StopReason != StopLeaseLost { // The broker accepts a late ack if nobody else has the job.
		attempt.IsAbandoned = true
		m.abandoned++
		stack := m.shell.Abandon(attempt)
		text := fmt.Sprintf("stopped (%s): the handler ignored the stop signal, and was abandoned", attempt.StopReason)
		m.fail(attempt, &proto.Nack{Error: text, StackTrace: stack, Abandoned: true}, len(stack), now)
	}
}

func (m *StateMachine) stop(attempt *Attempt, reason StopReason, now Now) {
	if !attempt.hasBegun {
		if reason == StopLeaseLost {
			m.shell.Log(NoticeSkipped, attempt, "")
		}
		m.release(attempt)
	} else if (attempt.StopReason == "" || attempt.StopReason == StopLeaseLost) && attempt.StopReason != reason {
		attempt.state, attempt.StopReason, attempt.graceEndsAt = stopping, reason, now.Micros+grace
		m.shell.Signal(attempt, reason)
	}
}

// Shutdown starts no more jobs. Running ones get the stop signal after the timeout, which later calls can shorten.
func (m *StateMachine) Shutdown(timeout Micros, now Now) {
	m.IsDraining = true
	m.stopAt = min(m.stopAt, now.Micros+timeout)
	for _, attempt := range m.inSlots() {
		if !attempt.hasBegun || m.stopAt <= now.Micros {
			m.stop(attempt, StopShutdown, now)
		}
	}
	m.proceed(now)
}

func (m *StateMachine) endIfDrained(now Now) {
	if !m.IsDraining || m.slots.Len() > 0 || m.HasEnded {
		return
	}
	m.endAt = min(m.endAt, now.Micros+lastAnswers)
	switch {
	case m.endAt <= now.Micros || m.Failure == Rejected:
		m.end()
	case m.link == linkOpen:
		if m.settlements.unconfirmed == 0 { // The broker then returns the messages that are on their way.
			m.link, m.endAt = linkClosing, min(m.endAt, now.Micros+lastStatus)
			m.shell.HalfClose()
		}
	case m.link != linkClosing && len(m.settlements.awaitingOutcome()) == 0:
		m.end()
	}
}

func (m *StateMachine) end() {
	m.leaveStream(linkClosed)
	m.HasEnded = true
	m.settlements.giveUp()
	m.shell.End(m.Failure)
}
