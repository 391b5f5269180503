package vez_test

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"example.com/vez"
)

func reason(err error) string {
	var known *vez.Error
	if errors.As(err, &known) {
		return known.Reason
	}
	return ""
}

func TestCallerMayReusePayloadAndHeaders(t *testing.T) {
	queue, client := newQueue(t), newClient(t, vez.Options{})
	message := vez.Message{Headers: map[string]string{}}
	for i := 0; i < 200; i++ {
		message.Payload = fmt.Append(message.Payload[:0], i)
		message.Headers["index"] = fmt.Sprint(i)
		_, err := client.Send(background, queue, message)
		must(t, err)
	}
	client.Close() // Nobody has waited for the messages.

	jobs := receive(t, newClient(t, vez.Options{}), queue)
	for i := 0; i < 200; i++ {
		if job := next(t, jobs); string(job.Payload) != fmt.Sprint(i) || job.Headers["index"] != fmt.Sprint(i) {
			t.Fatalf("Expected message %d, but got %s with %v", i, job.Payload, job.Headers)
		}
	}
}

func TestNegativeDelayIsDueNow(t *testing.T) {
	queue, client := newQueue(t), newClient(t, vez.Options{Timeout: math.MaxInt64})
	jobs := receive(t, client, queue)
	for _, delay := range []time.Duration{-1, -time.Second, math.MinInt64} {
		_, err := client.Publish(background, queue, vez.Message{Delay: delay})
		must(t, err)
		next(t, jobs)
	}
}

func TestInvalidMessageIsRejectedAtOnceByItsField(t *testing.T) {
	queue, client := newQueue(t), newClient(t, vez.Options{})
	for field, message := range map[string]vez.Message{
		"Headers":            {Headers: map[string]string{"name": "Ann \xff"}},
		"IdempotencyKey":     {IdempotencyKey: "\xff"},
		"Name":               {Name: strings.Repeat("n", 100_000)},
		"Delay":              {Delay: math.MaxInt64},
		"TTL":                {TTL: -1},
		"MaxDelay":           {MaxDelay: -time.Hour},
		"TTL: expected 0 or": {TTL: 60},
	} {
		if _, err := client.Send(background, queue, message); err == nil || !strings.HasPrefix(err.Error(), field) {
			t.Errorf("Expected an error about %s, but got %v", field, err)
		}
	}
	published, err := client.PublishAll(background, queue, []vez.Message{{}, {Name: "\xff"}, {}})
	if reason(err) != "INVALID_ARGUMENT" || published[0].ID == "" || published[1].ID != "" || published[2].ID == "" {
		t.Errorf("Expected that only the second message fails, but got %v and %v", published, err)
	}
}

func TestInvalidOptionsAreRejected(t *testing.T) {
	for _, options := range []vez.Options{
		{Timeout: -1}, {ShutdownTimeout: -1}, {APIKey: "key\n"}, {Address: "localhost:99999"}, {Address: "ftp://host"},
		{Timeout: 30}, {ShutdownTimeout: 30_000},
	} {
		if _, err := vez.NewClient(options); err == nil {
			t.Errorf("Expected an error for %+v", options)
		}
	}
}

func TestDuplicateIsReported(t *testing.T) {
	queue, client := newQueue(t), newClient(t, vez.Options{})
	first, err := client.Publish(background, queue, vez.Message{IdempotencyKey: "order-17"})
	must(t, err)
	second, err := client.Publish(background, queue, vez.Message{IdempotencyKey: "order-17"})
	if err != nil || first.Duplicate || second != (vez.Published{ID: first.ID, Duplicate: true}) {
		t.Errorf("Expected a duplicate of %v, but got %v and %v", first, second, err)
	}
}

func TestFailureIsLoggedIfNobodyWaits(t *testing.T) {
	awaited, forgotten, client := queueName(), queueName(), newClient(t, vez.Options{})
	if _, err := client.Publish(background, awaited, vez.Message{}); reason(err) != "QUEUE_NOT_FOUND" {
		t.Errorf("Expected QUEUE_NOT_FOUND, but got %v", err)
	}
	for i := 0; i < 100; i++ {
		_, err := client.Send(background, forgotten, vez.Message{})
		must(t, err)
	}
	client.Close()
	if warnings(awaited, "") != 0 || warnings(forgotten, "does not exist") != 1 || warnings("99 more", "") != 1 {
		t.Errorf("Expected one failure and the number of the others, but got:\n%s", logged.String())
	}
}

func TestResetOfAnIdleConnectionCostsNoMessage(t *testing.T) {
	queue, proxy := newQueue(t), newProxy(t)
	client := newClient(t, vez.Options{Address: proxy.address})
	publish(t, client, queue, "before")
	proxy.reset()
	// A call over the same connection succeeds once the client has noticed the reset.
	_, err := client.Cancel(background, queue, "name")
	must(t, err)

	publish(t, client, queue, "after")

	awaitDepth(t, queue, 2)
}

func TestTimeoutBoundsTheWholeCall(t *testing.T) {
	queue, proxy := newQueue(t), newProxy(t)
	publish(t, newClient(t, vez.Options{}), queue, "warms the broker up")
	connected := newClient(t, vez.Options{Address: proxy.address, Timeout: 2 * time.Second})
	publish(t, connected, queue, "connects")
	proxy.isSilent.Store(true)
	for expected, client := range map[string]*vez.Client{
		"OUTCOME_UNKNOWN": connected,
		"":                newClient(t, vez.Options{Address: proxy.address, Timeout: time.Second}), // It never sends.
	} {
		start := time.Now()
		_, err := client.Publish(background, queue, vez.Message{})
		if took := time.Since(start); !errors.Is(err, context.DeadlineExceeded) || reason(err) != expected || took > 4*time.Second {
			t.Errorf("Expected a timeout with the reason %q, but got %v after %s", expected, err, took)
		}
	}
}

func TestMessageIsNotSentAfterItsContextHasEnded(t *testing.T) {
	queue, client := newQueue(t), newClient(t, vez.Options{})
	ctx, cancel := context.WithCancel(background)
	cancel()
	if _, err := client.Publish(ctx, queue, vez.Message{}); !errors.Is(err, context.Canceled) {
		t.Errorf("Expected the error of the context, but got %v", err)
	}
	publish(t, client, queue, "later")
	if first := next(t, receive(t, client, queue)); string(first.Payload) != "later" {
		t.Error("Expected only the later message")
	}
}

func TestClosedClientRejectsEveryCall(t *testing.T) {
	queue, client := newQueue(t), newClient(t, vez.Options{})
	client.Close()
	client.Close()
	_, published := client.Publish(background, queue, vez.Message{})
	_, cancelled := client.Cancel(background, queue, "name")
	_, ended := consume(t, client, queue, 1, func(context.Context, *vez.Job) error { return nil })
	for _, err := range []error{published, cancelled, next(t, ended)} {
		if err != vez.ErrClosed {
			t.Errorf("Expected ErrClosed, but got %v", err)
		}
	}
}

func TestKeyInClearTextIsLogged(t *testing.T) {
	for address, expected := range map[string]int{
		"http://broker.example": 1, "https://broker.example": 0, "http://localhost": 0, "http://[::1]": 0,
	} {
		newClient(t, vez.Options{Address: address, APIKey: "key"})
		if count := warnings("clear text", address); count != expected {
			t.Errorf("Expected %d warnings for %s, but got %d", expected, address, count)
		}
	}
}
