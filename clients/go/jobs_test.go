package vez_test

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"testing"
	"time"

	"example.com/vez"
	"example.com/vez/vezpb"
	"example.com/vez/veztest"
)

func TestInvalidOptionsOfJobsNameTheirField(t *testing.T) {
	for field, options := range map[string][]vez.Option{
		"Keep must be 0":            {vez.Keep(3_600)},
		"Keep must be at":           {vez.Keep(8 * 24 * time.Hour)},
		"Every must":                {vez.UniqueKey("n"), vez.Every(60)},
		"Every and Cron cannot":     {vez.UniqueKey("n"), vez.Every(time.Hour), vez.Cron("* * * * *", "")},
		"CatchUp is only":           {vez.CatchUp(time.Hour)},
		"UniqueKey is required for": {vez.OnConflict(vez.Skip)},
		"OnConflict must":           {vez.UniqueKey("n"), vez.OnConflict("ignore")},
		"OnConflict(Skip) is not":   {vez.UniqueKey("n"), vez.OnConflict(vez.Skip), vez.Every(time.Hour)},
		"MaxDelay requires":         {vez.UniqueKey("n"), vez.MaxDelay(time.Hour)},
		"UniqueKey is required":     {vez.Every(time.Hour)},
		"Jitter is only":            {vez.Jitter(time.Hour)},
		"Jitter must be 0":          {vez.Jitter(60)},
		"Jitter must be at most a":  {vez.Jitter(25 * time.Hour)},
		"Jitter must be at most":    {vez.UniqueKey("n"), vez.Every(time.Minute), vez.Jitter(time.Hour)},
		"Lane must":                 {vez.Lane(strings.Repeat("x", 129))},
		"BatchTimeout is only":      {vez.BatchTimeout(time.Hour)},
	} {
		if _, err := vez.NewJob(vez.NewMessage("q", "x", options...)); err == nil || !strings.HasPrefix(err.Error(), field) {
			t.Errorf("Expected %q, but got %v", field, err)
		}
	}
}

func TestIgnoredErrorFailsTheJob(t *testing.T) {
	queue, other := newQueue(t), newQueue(t)
	must(t, broker.Client.DeclareQueue(background, queue, vez.Settings{MaxAttempts: vez.Int(2)}))
	mistakes := map[string]func(*vez.Job){
		"Tenant":         func(job *vez.Job) { job.Chain(vez.NewMessage(other, "x", vez.Tenant("other"))) },
		"IdempotencyKey": func(job *vez.Job) { job.Chain(vez.NewMessage(other, "x", vez.IdempotencyKey("k"))) },
		"payload":        func(job *vez.Job) { job.Chain(vez.NewMessage(other, make(chan int))) },
		"next page": func(job *vez.Job) {
			job.Batch(vez.NewMessage(other, "x"), func(batch *vez.Batch) error {
				for range 1_023 {
					batch.Publish(vez.NewMessage(other, "x"))
				}
				return nil
			})
		},
		"panicked": func(job *vez.Job) {
			defer func() { recover() }()
			job.Batch(vez.NewMessage(other, "x"), func(*vez.Batch) error { panic("a defect") })
		},
		"incomplete": func(job *vez.Job) {
			job.Batch(vez.NewMessage(other, "x"), func(*vez.Batch) error { return errors.New("incomplete") })
		},
	}
	var handler vez.HandlerFunc = func(_ context.Context, job *vez.Job) error {
		job.Chain(vez.NewMessage(other, "valid"))
		mistakes[job.UniqueKey](job)
		return nil
	}
	consume(t, broker.Client, queue, 1, handler)
	for name := range mistakes {
		verdict, attempts := vez.KindPermanent, 1
		if name == "panicked" || name == "incomplete" { // The application's own failures may be temporary.
			verdict, attempts = vez.KindRetry, 2
		}
		if outcome := veztest.Run(t, handler, vez.NewMessage("q", "x", vez.UniqueKey(name))); outcome.Verdict != verdict || outcome.Published != nil {
			t.Errorf("Expected %s, but got %+v", verdict, outcome)
		}
		_, err := broker.Client.Publish(background, vez.NewMessage(queue, "x", vez.UniqueKey(name), vez.Keep(time.Hour)))
		must(t, err)
		status, err := broker.Client.Lookup(background, vez.Key{Queue: queue, UniqueKey: name}, patience)
		if must(t, err); status.State != vez.StateDead || status.Attempts != attempts || !strings.Contains(status.Error, name) {
			t.Errorf("Expected a dead letter because of %s, but got %+v", name, status)
		}
	}
	awaitDepth(t, other, 0)
}

func TestInvalidProgressIsLoggedOnce(t *testing.T) {
	queue := newQueue(t)
	id := publish(t, broker.Client, queue, "x")
	broker.Drain(t, queue, vez.HandlerFunc(func(_ context.Context, job *vez.Job) error {
		job.SetProgress(strings.Repeat("x", 1_024))
		job.SetProgress(make(chan int))
		return nil
	}))
	if warnings(id, "progress of message") != 1 || warnings(id, "must be at most 1024 bytes") != 1 {
		t.Errorf("Expected one warning. The log:\n%s", logged.String())
	}
}

func TestDrainIgnoresAMockedHTTPTransport(t *testing.T) {
	queue, original := newQueue(t), http.DefaultTransport
	publish(t, broker.Client, queue, "x")
	http.DefaultTransport = http.NewFileTransport(http.Dir(t.TempDir()))
	defer func() { http.DefaultTransport = original }()
	if jobs := broker.Drain(t, queue, vez.HandlerFunc(func(context.Context, *vez.Job) error { return nil })); jobs != 1 {
		t.Errorf("Got %d jobs", jobs)
	}
}

func TestRunReturnsTheEffectsOfAHandler(t *testing.T) {
	outcome := veztest.Run(t, vez.Returning(func(_ context.Context, job *vez.Job) (int, error) {
		must(t, job.SetProgress("half"))
		return 42, job.Chain(vez.NewMessage("mails", "receipt", vez.Lane("receipts")))
	}), vez.NewMessage("q", "x", vez.Tenant("acme")))
	if string(outcome.Result) != "42" || string(outcome.Progress) != `"half"` || len(outcome.Published) != 1 {
		t.Fatalf("Got %+v", outcome)
	}
	if mail := outcome.Published[0]; mail.Queue != "mails" || mail.Tenant != "acme" || mail.Lane != "receipts" {
		t.Errorf("Got %+v", mail)
	}
}

func TestPanicOrEndedContextCancelsTheBatch(t *testing.T) {
	queue := newQueue(t)
	ctx, cancel := context.WithCancel(background)
	defer cancel()
	for _, step := range []func(){func() { panic("a defect") }, cancel} {
		func() {
			defer func() { recover() }()
			broker.Client.Batch(ctx, vez.NewMessage(queue, "x", vez.UniqueKey("n"), vez.Keep(time.Hour)), func(*vez.Batch) error {
				step()
				return nil
			})
		}()
		status, err := broker.Client.Lookup(background, vez.Key{Queue: queue, UniqueKey: "n"}, 0)
		if must(t, err); status.State != vez.StateCancelled {
			t.Errorf("Got %+v", status)
		}
	}
}

func TestMemberWhoseAnswerWasLostIsNoConflict(t *testing.T) {
	queue, proxy := newQueue(t), newProxy(t)
	client := newClient(t, vez.Options{Address: proxy.address})
	_, err := client.Batch(background, vez.NewMessage(queue, "follow-up"), func(batch *vez.Batch) error {
		proxy.isSilent.Store(true)
		must(t, batch.Publish(vez.NewMessage(queue, "member", vez.UniqueKey("row 1"))))
		awaitDepth(t, queue, 1)
		proxy.reset()
		proxy.isSilent.Store(false)
		return nil
	})
	must(t, err)
}

func TestStopJobIsNotRepeatedAfterABrokenConnection(t *testing.T) {
	queue, proxy := queueName(), newProxy(t)
	must(t, broker.Client.DeclareQueue(background, queue, vez.Settings{VisibilityTimeout: time.Second}))
	client := newClient(t, vez.Options{Address: proxy.address})
	id := publish(t, client, queue, "x")
	events := make(chan bool, 100)
	consume(t, broker.Client, queue, 1, func(ctx context.Context, job *vez.Job) error {
		events <- true
		<-ctx.Done()
		events <- true
		return nil
	})
	next(t, events)
	proxy.isSilent.Store(true)
	stopped := make(chan error, 1)
	go func() {
		_, err := client.Admin().StopJob(background, &vezpb.StopJobRequest{Queue: queue, MessageId: id})
		stopped <- err
	}()
	next(t, events)
	proxy.reset()
	proxy.isSilent.Store(false)
	if failure := (*vez.Error)(nil); !errors.As(next(t, stopped), &failure) || failure.Reason != "OUTCOME_UNKNOWN" {
		t.Errorf("Got %v", failure)
	}
}

func TestMessagesWithoutATenantAreCancelledAsThoseOfTheTenantDefault(t *testing.T) {
	queue := newQueue(t)
	publish(t, broker.Client, queue, "x")
	_, err := broker.Client.Publish(background, vez.NewMessage(queue, "x", vez.Tenant("acme")))
	must(t, err)
	if cancelled, err := broker.Client.CancelAll(background, queue, "default"); cancelled != 1 || err != nil {
		t.Errorf("Got %d and %v", cancelled, err)
	}
}

func TestRejectedAdminChangeHasTheReasonOfTheBroker(t *testing.T) {
	queue := newQueue(t)
	request := &vezpb.StopJobRequest{Queue: queue, MessageId: publish(t, broker.Client, queue, "x")}
	if _, err := broker.Client.Admin().StopJob(background, request); reason(err) != "LEASE_NOT_FOUND" {
		t.Errorf("Got %v", err)
	}
}

func TestAdminChangeFailsOverFromANodeThatIsDown(t *testing.T) {
	request := &vezpb.PurgeMessagesRequest{Queue: newQueue(t)}
	for range 10 { // The first node is random.
		_, err := newClient(t, vez.Options{Address: broker.Address + ",127.0.0.1:1"}).Admin().PurgeMessages(background, request)
		must(t, err)
	}
}

func TestOnlyDifferentTenantsShareAUniqueKeyOrAnIdempotencyKey(t *testing.T) {
	queue := newQueue(t)
	messages := []vez.Message{vez.NewMessage(queue, 1), vez.NewMessage(queue, 2)}
	for field, option := range map[string]vez.Option{"UniqueKey": vez.UniqueKey("row"), "IdempotencyKey": vez.IdempotencyKey("row")} {
		_, err := broker.Client.PublishAll(background, messages, option)
		if err == nil || !strings.Contains(err.Error(), field+" must be unique within a tenant") {
			t.Errorf("Got %v", err)
		}
	}
	messages[0] = vez.NewMessage(queue, 1, vez.Tenant("acme"))
	_, err := broker.Client.PublishAll(background, messages, vez.UniqueKey("row"))
	must(t, err)
	awaitDepth(t, queue, 2)
}

func TestPublishedAndDeclaredSchedulesHaveJitter(t *testing.T) {
	ctx, queue, client, jitter := context.Background(), newQueue(t), newClient(t, vez.Options{}), vez.Jitter(time.Hour)
	_, err := client.Publish(ctx, vez.NewMessage(queue, "x", vez.UniqueKey("published"), jitter, vez.Cron("0 9 L * *", "")))
	declared := vez.NewMessage(queue, "x", vez.UniqueKey("declared"), vez.Every(time.Hour), jitter)
	if err := errors.Join(err, client.DeclareSchedules(ctx, queue, []vez.Message{declared})); err != nil {
		t.Fatal(err)
	}
	for _, key := range []string{"published", "declared"} {
		if status, err := client.Lookup(ctx, vez.Key{Queue: queue, UniqueKey: key}, 0); err != nil || status.Jitter != time.Hour {
			t.Errorf("Expected a jitter of an hour for %s, but got %v, %v", key, status.Jitter, err)
		}
	}
}
