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
	payload, headers := []byte{}, map[string]string{}
	for i := 0; i < 200; i++ {
		payload = fmt.Append(payload[:0], i)
		headers["index"] = fmt.Sprint(i)
		_, err := client.Send(background, vez.NewMessage(queue, payload, vez.Headers(headers)))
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

func TestOnlyObjectsAreEncodedAsJSON(t *testing.T) {
	for _, each := range []struct {
		payload              any
		encoded, contentType string
	}{
		{"text", "text", ""}, {[]byte{1}, "\x01", ""}, {nil, "", ""}, {struct{}{}, "{}", "application/json"},
		{object{"a": 1}, `{"a":1}`, "application/json"}, {7, "7", "application/json"},
	} {
		job, err := vez.NewJob(vez.NewMessage("q", each.payload))
		if err != nil || string(job.Payload) != each.encoded || job.Headers["content-type"] != each.contentType {
			t.Errorf("Expected %+v, but got %+v and %v", each, job, err)
		}
	}
}

type warningList []string

func (w *warningList) Warn(message string, _ ...any)  { *w = append(*w, message) }
func (w *warningList) Error(message string, _ ...any) { w.Warn(message) }

func TestWarningsGoToTheLoggerOfTheApplication(t *testing.T) {
	var list warningList
	newClient(t, vez.Options{Address: "http://logger.example", APIKey: "key", Logger: &list})
	if len(list) != 1 || warnings("logger.example", "") != 0 {
		t.Errorf("Expected one warning, and only there, but got %v", list)
	}
}

func TestNegativeDelayIsDueNow(t *testing.T) {
	queue, client := newQueue(t), newClient(t, vez.Options{Timeout: math.MaxInt64})
	jobs := receive(t, client, queue)
	for _, delay := range []time.Duration{-1, -time.Second, math.MinInt64} {
		_, err := client.Publish(background, vez.NewMessage(queue, nil, vez.Delay(delay)))
		must(t, err)
		next(t, jobs)
	}
}

func TestInvalidMessageIsRejectedAtOnceByItsField(t *testing.T) {
	queue, client := newQueue(t), newClient(t, vez.Options{})
	for field, message := range map[string]vez.Message{
		"Headers":                    vez.NewMessage(queue, "", vez.Header("name", "Ann \xff")),
		"IdempotencyKey":             vez.NewMessage(queue, "", vez.IdempotencyKey("\xff")),
		"the message has no queue":   {},
		"payload must be bytes":      vez.NewMessage(queue, vez.NewMessage(queue, "")),
		"UniqueKey":                  vez.NewMessage(queue, "", vez.UniqueKey(strings.Repeat("n", 100_000))),
		"Tenant":                     vez.NewMessage(queue, "", vez.Tenant("\xff")),
		"Limit amount must be":       vez.NewMessage(queue, "", vez.Limit("tokens", -1)),
		"Limit must be valid":        vez.NewMessage(queue, "", vez.Limit("\xff", 1)),
		"Delay":                      vez.NewMessage(queue, "", vez.Delay(math.MaxInt64)),
		"TTL":                        vez.NewMessage(queue, "", vez.TTL(-1)),
		"MaxDelay":                   vez.NewMessage(queue, "", vez.MaxDelay(-time.Hour)),
		"TTL must be 0 or":           vez.NewMessage(queue, "", vez.TTL(60)),
		"payload":                    vez.NewMessage(queue, vez.Tenant("the payload is missing")),
		"payload: cannot encode":     vez.NewMessage(queue, make(chan int)),
		"payload must have exported": vez.NewMessage(queue, &struct{ unexported int }{1}),
	} {
		if _, err := client.Send(background, message); err == nil || !strings.HasPrefix(err.Error(), field) {
			t.Errorf("Expected an error about %s, but got %v", field, err)
		}
	}
	valid := vez.NewMessage(queue, nil)
	published, err := client.PublishAll(background, []vez.Message{valid, vez.NewMessage(queue, "", vez.UniqueKey("\xff")), valid})
	if reason(err) != "INVALID_ARGUMENT" || len(published) != 3 || published[0].ID+published[2].ID != "" {
		t.Errorf("Expected that no message is sent, but got %v and %v", published, err)
	}
	publish(t, client, queue, "later")
	awaitDepth(t, queue, 1)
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
	first, err := client.Publish(background, vez.NewMessage(queue, nil, vez.IdempotencyKey("order-17")))
	must(t, err)
	second, err := client.Publish(background, vez.NewMessage(queue, nil, vez.IdempotencyKey("order-17")))
	if err != nil || first.Status != vez.Created || second != (vez.Published{ID: first.ID, Status: vez.Duplicate, Key: vez.Key{Queue: queue}}) {
		t.Errorf("Expected a duplicate of %v, but got %v and %v", first, second, err)
	}
}

func TestFailureIsLoggedIfNobodyWaits(t *testing.T) {
	awaited, forgotten, client := queueName(), queueName(), newClient(t, vez.Options{})
	if _, err := client.Publish(background, vez.NewMessage(awaited, nil)); reason(err) != "QUEUE_NOT_FOUND" {
		t.Errorf("Expected QUEUE_NOT_FOUND, but got %v", err)
	}
	for i := 0; i < 100; i++ {
		_, err := client.Send(background, vez.NewMessage(forgotten, nil))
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
	_, err := client.Cancel(background, vez.Key{Queue: queue, UniqueKey: "name"})
	must(t, err)

	publish(t, client, queue, "after")

	awaitDepth(t, queue, 2)
}

func TestMessageWhoseAnswerWasLostIsStoredOnce(t *testing.T) {
	queue, proxy := newQueue(t), newProxy(t)
	client := newClient(t, vez.Options{Address: proxy.address})
	publish(t, client, queue, "connects")
	proxy.isSilent.Store(true)
	lost, err := client.Send(background, vez.NewMessage(queue, "lost"))
	must(t, err)
	awaitDepth(t, queue, 2)
	later, err := client.Send(background, vez.NewMessage(queue, "later"))
	must(t, err)

	proxy.reset()
	proxy.isSilent.Store(false)

	first, err := lost.Get(background)
	must(t, err)
	second, err := later.Get(background)
	must(t, err)
	if first.Status != vez.Created || first.ID == second.ID {
		t.Errorf("Expected two new messages, but got %v and %v", first, second)
	}
	awaitDepth(t, queue, 3)
}

func TestTimeoutBoundsTheWholeCall(t *testing.T) {
	queue, proxy := newQueue(t), newProxy(t)
	connected := newClient(t, vez.Options{Address: proxy.address, Timeout: 2 * time.Second})
	await(t, "a connection", func() bool {
		_, err := connected.Publish(background, vez.NewMessage(queue, nil))
		return err == nil
	})
	proxy.isSilent.Store(true)
	for expected, client := range map[string]*vez.Client{
		"OUTCOME_UNKNOWN": connected,
		"":                newClient(t, vez.Options{Address: proxy.address, Timeout: time.Second}), // It never sends.
	} {
		start := time.Now()
		_, err := client.Publish(background, vez.NewMessage(queue, nil))
		if !errors.Is(err, context.DeadlineExceeded) || reason(err) != expected || isLate(start, 4*time.Second) {
			t.Errorf("Expected a timeout with the reason %q, but got %v after %s", expected, err, time.Since(start))
		}
	}
}

func TestMessageIsNotSentAfterItsContextHasEnded(t *testing.T) {
	queue, client := newQueue(t), newClient(t, vez.Options{})
	ctx, cancel := context.WithCancel(background)
	cancel()
	if _, err := client.Publish(ctx, vez.NewMessage(queue, nil)); !errors.Is(err, context.Canceled) {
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
	_, published := client.Publish(background, vez.NewMessage(queue, nil))
	_, cancelled := client.Cancel(background, vez.Key{Queue: queue, UniqueKey: "name"})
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
