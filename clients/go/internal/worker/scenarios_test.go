package worker

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"

	proto "example.com/vez/vezpb"
)

// TestScenarios runs the scenarios that all clients share. clients/conformance/worker/README.md describes their language.
func TestScenarios(t *testing.T) {
	folder := cmp.Or(os.Getenv("VEZ_SCENARIOS"), "../../../conformance/worker")
	files, _ := filepath.Glob(filepath.Join(folder, "*.txt"))
	if len(files) == 0 {
		t.Fatalf("Expected scenarios in %s", folder)
	}
	for _, file := range files {
		content, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, text := range strings.Split(strings.TrimSpace(string(content)), "\n\n") {
			lines := strings.Split(text, "\n")
			t.Run(strings.TrimPrefix(lines[0], "# "), func(t *testing.T) {
				lines = slices.DeleteFunc(lines, func(line string) bool { return strings.HasPrefix(line, "#") })
				scenario := newScenario(lines[0])
				for _, line := range lines[1:] {
					events, expected, _ := strings.Cut(line, "->")
					if actual := scenario.step(events); actual != strings.TrimSpace(expected) {
						t.Fatalf("%s\nGot: %s", line, actual)
					}
				}
			})
		}
	}
}

var failures = map[string]*proto.Failure{
	"invalid": {Code: 3}, "unavailable": {Code: 14}, "retryable": {Code: 9, Retryable: true}, "internal": {Code: 13},
}

// options are the words of an event. The value of a word without "=" is empty.
type options map[string]string

func parse(text string) (event, first string, _ options) {
	words, all := append(strings.Fields(text), ""), options{}
	for _, word := range words[1:] {
		name, value, _ := strings.Cut(word, "=")
		all[name] = value
	}
	return words[0], words[1], all
}

func (o options) has(name string) bool {
	_, ok := o[name]
	return ok
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func number(text string) int { return must(strconv.Atoi(cmp.Or(text, "0"))) }
func micros(text string) Micros {
	return Micros(must(time.ParseDuration(cmp.Or(text, "0"))).Microseconds())
}
func millis(text string) uint64 { return uint64(micros(text) / millisecond) }

// when returns the text if the condition holds. join omits the empty texts.
func when(condition bool, text ...any) string {
	return map[bool]string{true: fmt.Sprint(text...)}[condition]
}

func join(separator string, words ...string) string {
	return strings.Join(slices.DeleteFunc(words, func(word string) bool { return word == "" }), separator)
}

// scenario is a shell that records the actions as text.
type scenario struct {
	machine    *StateMachine
	now        Now
	wallMs     int64
	isManual   bool
	actions    []string
	attempts   map[string]*Attempt
	names      map[*Attempt]string
	starting   []*Attempt
	unanswered [][][2]string // The kind and lease of each settlement of each request.
}

func newScenario(header string) *scenario {
	_, _, given := parse(header)
	s := &scenario{wallMs: 1e12, attempts: map[string]*Attempt{}, names: map[*Attempt]string{}}
	settings := Options{number(given["concurrency"]), 5 * second, 20 * second, nil, DefaultReportedStarts}
	if prefetch := number(given["prefetch"]); given.has("prefetch") {
		settings.Prefetch = &prefetch
	}
	if given.has("reported") {
		settings.ReportedStarts = number(given["reported"])
	}
	s.machine = New(s, settings, s.now)
	return s
}

func (s *scenario) step(line string) string {
	at, events, _ := strings.Cut(line, " ")
	s.actions, s.now = nil, Now{micros(at), s.wallMs + int64(millis(at))}
	response := &proto.SubscribeResponse{}
	for _, event := range strings.Split(events, " + ") {
		s.apply(event, response)
	}
	if len(response.Settled)+len(response.Deliveries)+len(response.Stopped) > 0 {
		s.machine.Response(response, s.now)
	}
	for !s.isManual && (len(s.starting) > 0 || s.write()) {
		for len(s.starting) > 0 {
			s.begin(s.starting[0])
		}
	}
	return strings.Join(s.actions, "; ")
}

func (s *scenario) apply(text string, response *proto.SubscribeResponse) {
	event, first, given := parse(text)
	switch attempt, size := s.attempts[first], number(given["bytes"]); event {
	case "opened":
		s.unanswered = nil
		s.machine.Opened(cmp.Or(size, 65_536))
	case "closed":
		s.machine.Closed(codes.Code(number(first)), "error", s.now)
	case "deliver":
		response.Deliveries = append(response.Deliveries, s.delivery(first, given))
	case "answer":
		response.Settled = append(response.Settled, s.answer(given))
	case "stop":
		response.Stopped = append(response.Stopped, []byte(first))
	case "begin":
		if s.begin(attempt) {
			s.act("call", attempt)
		}
	case "limit":
		var backoffMs *uint64
		if value := millis(given["backoff"]); given.has("backoff") {
			backoffMs = &value
		}
		s.machine.Limit(attempt, millis(given["timeout"]), given.has("last"), backoffMs)
	case "progress":
		s.machine.Progress(attempt, []byte(given["value"]))
	case "return":
		ack := &proto.Done{}
		if given.has("publish") {
			ack.Publish = []*proto.PublishRequest{{Queue: "q"}}
		}
		s.machine.Returned(attempt, Settlement{Ack: ack}, size, s.now)
	case "fail":
		nack := &proto.Nack{Error: "error"}
		if verdict := given["verdict"]; verdict == "pause_limit" {
			nack.Verdict = &proto.Nack_Pause{Pause: &proto.Pause{Limit: "api"}}
		} else if verdict != "" {
			nack.ProtoReflect().Mutable(nack.ProtoReflect().Descriptor().Fields().ByTextName(verdict))
		}
		s.machine.Returned(attempt, Settlement{Nack: nack}, size, s.now)
	case "shutdown":
		s.machine.Shutdown(micros(first), s.now)
	case "step":
		s.wallMs += int64(millis(first))
	case "health":
		s.act(when(!s.machine.IsHealthy(s.now), "un")+"healthy", nil)
	case "manual", "auto":
		s.isManual = event == "manual"
	case "tick":
		s.machine.Tick(s.now)
	case "writable":
		s.write()
	default:
		panic("unknown event " + event)
	}
}

func (s *scenario) delivery(lease string, given options) *proto.Delivery {
	id, _, _ := strings.Cut(lease, "#")
	leaseMs, metadata := millis(cmp.Or(given["visibility"], "30s")), &proto.MessageMetadata{Attempts: uint32(number(given["attempts"]))}
	return &proto.Delivery{
		Message: &proto.Message{Id: id, Type: given["type"], Metadata: metadata},
		LeaseId: []byte(lease), LeaseMs: leaseMs, VisibilityTimeoutMs: leaseMs,
		ClientDeadlineMs: uint64(s.now.WallMs) + leaseMs - millis(given["age"]),
		TimeoutMs:        millis(given["timeout"]), Losses: uint32(number(given["losses"])),
		MaxAttempts: uint32(number(given["max_attempts"])),
		LastAttempt: given.has("last"), Timed: given.has("timed"), KeepsResult: given.has("keep"),
	}
}

func (s *scenario) answer(given options) *proto.SettleResponse {
	var items [][2]string
	if len(s.unanswered) > 0 {
		items = pop(&s.unanswered)
	}
	answer := &proto.SettleResponse{Failure: failures[given["all"]]}
	if given.has("all") {
		return answer
	}
	for index, item := range items {
		isNack := item[0] == "nack"
		result := cmp.Or(given[item[1]], when(isNack, "retrying"), "settled")
		decision, isDecision := proto.NackResult_value["NACK_RESULT_"+strings.ToUpper(result)]
		if failure := failures[result]; failure != nil {
			answer.Failures, result = append(answer.Failures, &proto.SettleFailure{Index: uint32(index), Failure: failure}), "failed"
		} else if isDecision {
			result = "settled"
		}
		answer.Results = append(answer.Results, proto.SettleStatus(proto.SettleStatus_value["SETTLE_STATUS_"+strings.ToUpper(result)]))
		if isNack {
			answer.NackResults = append(answer.NackResults, proto.NackResult(decision))
		}
	}
	return answer
}

func (s *scenario) begin(attempt *Attempt) bool {
	index := slices.Index(s.starting, attempt)
	s.starting = slices.Delete(s.starting, index, index+1)
	mayCall := s.machine.Begin(attempt, s.now)
	if !mayCall {
		s.act("hold", attempt)
	}
	return mayCall
}

func (s *scenario) write() bool {
	position, request := len(s.actions), s.machine.Writable(s.now)
	if request == nil {
		return false
	}
	var items [][2]string
	words := []string{"send"}
	add := func(kind string, lease []byte, notes ...string) {
		items, words = append(items, [2]string{kind, string(lease)}), append(words, join(":", kind+"="+string(lease), join(":", notes...)))
	}
	for _, lease := range request.Settle.GetAcks() {
		add("ack", lease)
	}
	for _, each := range request.Settle.GetNacks() {
		verdict, message := "", each.ProtoReflect()
		if field := message.WhichOneof(message.Descriptor().Oneofs().ByName("verdict")); field != nil {
			verdict = field.TextName()
		}
		add("nack", each.LeaseId, verdict, when(each.Abandoned, "abandoned"), each.JobType,
			when(each.BackoffMs != nil, "after", each.GetBackoffMs(), "ms"), when(each.WorkedMs != nil, each.GetWorkedMs(), "ms"))
	}
	for _, each := range request.Settle.GetExtends() {
		add("extend", each.LeaseId, string(each.Progress))
	}
	for _, each := range request.Settle.GetDone() {
		add("done", each.LeaseId, when(each.WorkedMs != nil, each.GetWorkedMs(), "ms"))
	}
	for _, lease := range request.Settle.GetReleases() {
		add("release", lease)
	}
	if len(items) > 0 {
		s.unanswered = append(s.unanswered, items)
	}
	words = append(words, when(request.Started != nil, "started=", string(request.Started)),
		when(request.AbandonedHandlers != nil, "abandoned=", request.GetAbandonedHandlers()), when(request.Credit > 0, "credit=", request.Credit))
	s.actions = slices.Insert(s.actions, position, join(" ", words...))
	return true
}

func (s *scenario) act(action string, attempt *Attempt, words ...string) {
	if attempt != nil && s.names[attempt] == "" {
		s.names[attempt], s.attempts[string(attempt.leaseID)] = string(attempt.leaseID), attempt
	}
	s.actions = append(s.actions, join(" ", action, s.names[attempt], join(" ", words...)))
}

func (s *scenario) AllowsOneAttempt(jobType string) bool    { return jobType == "once" }
func (s *scenario) Connect(delay Micros)                    { s.act("connect", nil, fmt.Sprint(delay/millisecond, "ms")) }
func (s *scenario) Disconnect()                             { s.act("disconnect", nil) }
func (s *scenario) HalfClose()                              { s.act("half_close", nil) }
func (s *scenario) Signal(a *Attempt, reason StopReason)    { s.act("signal", a, string(reason)) }
func (s *scenario) Log(notice Notice, a *Attempt, _ string) { s.act("log "+string(notice), a) }
func (s *scenario) End(failure Failure)                     { s.act("end", nil, string(failure)) }

func (s *scenario) Start(a *Attempt) {
	s.starting = append(s.starting, a)
	s.act("start", a)
}

func (s *scenario) Outcome(a *Attempt, kind OutcomeKind, isError bool) {
	s.act("outcome", a, string(kind), when(isError, "error"))
}

func (s *scenario) Abandon(a *Attempt) string {
	s.act("abandon", a)
	return ""
}
