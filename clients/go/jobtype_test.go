package vez_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"example.com/vez"
	"example.com/vez/vezpb"
	"example.com/vez/veztest"
)

type mail struct {
	To     string    `json:"to"`
	At     time.Time `json:"at,omitempty"`
	Copies int8      `json:"copies,omitempty"`
}

func (m *mail) Validate() error {
	if m.To == "" {
		return errors.New("to is required")
	}
	return nil
}

var sendMail = vez.JobType[mail]{Name: "send-mail", Queue: "mail"}

func succeed[T any](context.Context, *vez.Job, T) error { return nil }

func assertContains(t *testing.T, actual any, expected string) {
	t.Helper()
	if !strings.Contains(fmt.Sprint(actual), expected) {
		t.Errorf("Expected %q, but got %v", expected, actual)
	}
}

func publishMessage(t *testing.T, message vez.Message) vez.Published {
	t.Helper()
	published, err := broker.Client.Publish(background, message)
	must(t, err)
	return published
}

func lookup(t *testing.T, handle vez.Handle, wait time.Duration, expected vez.State) vez.Status {
	t.Helper()
	status, err := broker.Client.Lookup(background, handle, wait)
	if must(t, err); status.State != expected {
		t.Fatalf("Expected %s, but got %+v", expected, status)
	}
	return status
}

func queueWith(t *testing.T, settings vez.Settings) string {
	queue := queueName()
	must(t, broker.Client.DeclareQueue(background, queue, settings))
	return queue
}

func TestScheduleAndFollowUpOmitDefaultsButNotOptions(t *testing.T) {
	keep, ttl, every := vez.Keep(time.Hour), vez.TTL(time.Hour), vez.Every(time.Hour)
	number := vez.JobType[int]{Name: "number", Queue: queueWith(t, vez.Settings{})}
	number.Defaults = []vez.Option{keep, ttl, vez.Delay(time.Hour), vez.MaxDelay(time.Hour), vez.OnConflict(vez.Replace)}
	empty := func(*vez.Batch) error { return nil }

	publishMessage(t, number.Message(1, vez.UniqueKey("s"), every))
	_, err := broker.Client.Batch(background, number.Message(1), empty)
	must(t, err)

	_, err = broker.Client.Publish(background, number.Message(1, vez.UniqueKey("s"), every, keep))
	assertContains(t, err, "keep_ms")
	_, err = broker.Client.Batch(background, number.Message(1, ttl), empty)
	assertContains(t, err, "ttl_ms")
}

func TestRunDeadLettersAJobWhoseMessagesConflict(t *testing.T) {
	key, skip, every := vez.UniqueKey("k"), vez.OnConflict(vez.Skip), vez.Every(time.Hour)
	for i, each := range []struct {
		first, second vez.Option
		expected      vez.VerdictKind
	}{
		{key, key, vez.KindPermanent}, {every, skip, vez.KindPermanent}, {vez.Type("other"), skip, vez.KindPermanent},
		{key, skip, vez.KindAck}, {every, every, vez.KindAck},
	} {
		handler := vez.HandlerFunc(func(_ context.Context, job *vez.Job) error {
			return errors.Join(job.Chain(vez.NewMessage("q", 1, key, each.first)), job.Chain(vez.NewMessage("q", 2, key, each.second)))
		})
		if outcome := veztest.Run(t, handler, vez.NewMessage("q", 0)); outcome.Verdict != each.expected {
			t.Errorf("Case %d: unexpected outcome %+v", i, outcome)
		}
	}
}

func TestWrongPayloadDoesNotCompile(t *testing.T) {
	source, err := os.ReadFile("testdata/mistakes.go")
	must(t, err)
	output, _ := exec.Command("go", "build", "testdata/mistakes.go").CombinedOutput()
	for i, line := range strings.Split(string(source), "\n") {
		if strings.HasSuffix(line, "// error") != strings.Contains(string(output), fmt.Sprintf("mistakes.go:%d:", i+1)) {
			t.Errorf("Unexpected result for %s:\n%s", line, output)
		}
	}
}

func TestInvalidTypedMessageIsNotPublished(t *testing.T) {
	type number = vez.JobType[int]
	for expected, message := range map[string]vez.Message{
		"to is required":     sendMail.Message(mail{}),
		"Type cannot change": sendMail.Message(mail{To: "ann"}, vez.Type("other")),
		"is required":        vez.JobType[*mail](sendMail).Message(&mail{}),
		"must not be null":   vez.JobType[*mail](sendMail).Message(nil),
		"exported fields":    vez.JobType[*struct{ to string }](sendMail).Message(&struct{ to string }{}),
		"Err must be":        vez.JobType[struct{ Err error }](sendMail).Message(struct{ Err error }{os.ErrExist}),
		"requires a Name":    number{Queue: "q"}.Message(1),
		"whitespace":         number{Name: "a b", Queue: "q"}.Message(1),
		"Timeout must":       number{Name: "a", Queue: "q", Timeout: 30}.Message(1),
		"Defaults cannot":    number{Name: "a", Queue: "q", Defaults: []vez.Option{vez.UniqueKey("k")}}.Message(1),
	} {
		_, err := broker.Client.Publish(background, message)
		assertContains(t, err, expected)
	}
}

// fatal records why a test helper fails its test.
type fatal struct {
	testing.TB
	text string
}

func (f *fatal) Fatalf(format string, values ...any) { f.text = fmt.Sprintf(format, values...) }

func TestInvalidPayloadIsDeclinedAndNotQuoted(t *testing.T) {
	run := func(handler vez.Handler, payload string) {
		test := &fatal{TB: t}
		veztest.Run(test, handler, vez.NewMessage("mail", payload, vez.Type("send-mail")))
		if !strings.Contains(test.text, "declined") || strings.Contains(test.text, "4711") {
			t.Errorf("Got %q for %s", test.text, payload)
		}
	}
	for _, payload := range []string{``, `null`, `{}`, `4711`, `{"to":"a","at":"4711"}`, `{"to":"a","copies":4711}`} {
		run(sendMail.Handler(succeed), payload)
	}
	run(vez.JSON(succeed[mail]), `4711`)
}

func TestRouteChoosesTheHandlerByType(t *testing.T) {
	typed := sendMail.Handler(vez.WithResult(func(_ context.Context, _ *vez.Job, m mail) (string, error) { return m.To, nil }))
	fallback := vez.Returning(func(context.Context, *vez.Job) (string, error) { return "fallback", nil })
	for name, expected := range map[string]string{"send-mail": `ack "ann"`, "new": `decline "fallback"`, "": `decline "fallback"`} {
		message := vez.NewMessage("mail", `{"to":"ann","unknown":1}`, vez.Type(name))
		alone, routed := veztest.Run(&fatal{TB: t}, typed, message), veztest.Run(t, vez.Route(fallback, vez.Route(typed)), message)
		assertContains(t, fmt.Sprintf("%s %s", alone.Verdict, routed.Result), expected)
	}
	for expected, handler := range map[string]vez.Handler{
		"at least one": vez.Route(), "two handlers": vez.Route(typed, vez.Route(typed)), "only one": vez.Route(fallback, fallback),
		"not be nil": sendMail.Handler(nil), "requires a Name": vez.JobType[int]{}.Handler(succeed),
	} {
		assertContains(t, broker.Client.Consume(background, "mail", 1, handler), expected)
	}
}

func TestUnknownTypeCostsNoAttempt(t *testing.T) {
	queue := newQueue(t)
	publishMessage(t, vez.NewMessage(queue, "{}", vez.Type("new")))
	test := &fatal{TB: t}
	broker.Drain(test, queue, sendMail.Handler(succeed))
	assertContains(t, test.text, "declined: unknown job type new")
	awaitDepth(t, queue, 1)
	if warnings(queue, "unknown job type new") != 1 || warnings(queue, "belongs to queue mail") != 1 {
		t.Errorf("Expected two warnings. The log:\n%s", logged.String())
	}
}

func TestTypeLowersAttemptsAndTimeoutEvenInAWrappedHandler(t *testing.T) {
	queue := queueWith(t, vez.Settings{RetryDelays: []time.Duration{0}})
	slow := vez.JobType[string]{Name: "slow", Queue: queue, MaxAttempts: 2, Timeout: time.Millisecond}
	slow.Defaults = []vez.Option{vez.Keep(time.Hour)}
	isLast := make(chan bool, 100)
	consume(t, broker.Client, queue, 1, slow.Handler(func(ctx context.Context, job *vez.Job, _ string) error {
		isLast <- job.IsLastAttempt
		<-ctx.Done()
		return ctx.Err()
	}).Handle)
	status := lookup(t, publishMessage(t, slow.Message("x")), patience, vez.StateDead)
	assertContains(t, status.Error, "[slow] stopped (timeout): context deadline exceeded")
	if len(isLast) != 2 || <-isLast || !<-isLast {
		t.Error("Expected two attempts, with the second marked as the last")
	}
	awaitDepth(t, queue+".dlq", 1)
	broker.Drain(t, queue+".dlq", slow.Handler(func(context.Context, *vez.Job, string) error {
		isLast <- false
		return nil
	}))
	next(t, isLast)
}

func TestOnlyCountedFailuresUseTheLastAttempt(t *testing.T) {
	once := vez.JobType[int]{Name: "once", Queue: "q", MaxAttempts: 1}
	for err, expected := range map[error]string{
		os.ErrExist: "permanent", vez.RetryAfter(0): "permanent", vez.Pause(0, ""): "permanent",
		vez.Snooze(0): "snooze", vez.Pause(0, "api"): "pause",
	} {
		handler := once.Handler(func(context.Context, *vez.Job, int) error { return err })
		assertContains(t, veztest.Run(t, handler, once.Message(1)).Verdict, expected)
	}
	exhausted := &vez.Job{Type: "once", Payload: []byte("1"), Attempts: 1}
	assertContains(t, once.Handler(succeed).Handle(background, exhausted), "have already failed")
	lost := vez.JobOf(&vezpb.Delivery{Message: &vezpb.Message{Type: "once", Payload: []byte("1")}, Losses: 1})
	assertContains(t, once.Handler(succeed).Handle(background, lost), "its worker was lost")
	once.MaxAttempts = 2
	must(t, once.Handler(succeed).Handle(background, lost))
}

func TestTypeCannotRaiseTheQueuesLimits(t *testing.T) {
	queue := queueWith(t, vez.Settings{MaxAttempts: vez.Int(1), Timeout: time.Millisecond})
	greedy := vez.JobType[int]{Name: "greedy", Queue: queue, MaxAttempts: 2, Timeout: time.Hour}
	publishMessage(t, greedy.Message(1))
	publishMessage(t, greedy.Message(2))
	broker.Drain(t, queue, greedy.Handler(func(ctx context.Context, _ *vez.Job, _ int) error {
		<-ctx.Done()
		return ctx.Err()
	}))
	if awaitDepth(t, queue+".dlq", 2); warnings(queue, "greedy cannot raise") != 2 {
		t.Errorf("Expected one warning for each limit. The log:\n%s", logged.String())
	}
}

func TestScheduleIgnoresOnlyTheDefaultKeep(t *testing.T) {
	kept := vez.JobType[int]{Name: "kept", Queue: newQueue(t), Defaults: []vez.Option{vez.Keep(time.Hour)}}
	lookup(t, publishMessage(t, kept.Message(1, vez.UniqueKey("k"), vez.Every(time.Hour))), 0, vez.StateRecurring)
	_, err := broker.Client.Publish(background, kept.Message(1, vez.UniqueKey("k"), vez.Every(time.Hour), vez.Keep(time.Minute)))
	assertContains(t, reason(err), "INVALID_ARGUMENT")
}
