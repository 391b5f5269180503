package vez_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"example.com/vez"
	"example.com/vez/veztest"
)

func TestPublishSkipsOrReplacesOnlyOnRequest(t *testing.T) {
	queue, key := newQueue(t), vez.UniqueKey("k")
	first := publishMessage(t, vez.NewMessage(queue, 1, key))
	_, err := broker.Client.Publish(background, vez.NewMessage(queue, 2, key))
	skipped := publishMessage(t, vez.NewMessage(queue, 3, key, vez.OnConflict(vez.Skip)))
	replaced := publishMessage(t, vez.NewMessage(queue, 4, key, vez.OnConflict(vez.Replace)))
	if !errors.Is(err, vez.ErrUniqueKeyConflict) || skipped.Status != vez.Skipped || skipped.ID != first.ID ||
		replaced.Status != vez.Replaced || lookup(t, first.Key, 0, vez.StatePending).ID != replaced.ID {
		t.Errorf("Got %v, %+v and %+v", err, skipped, replaced)
	}
}

func TestMessagesHaveHandlesOnlyOnRequest(t *testing.T) {
	queue := newQueue(t)
	plain := vez.NewMessage(queue, nil, vez.Tenant("acme"))
	typed := vez.JobType[int]{Name: "t", Queue: queue, Defaults: []vez.Option{vez.WithHandle(true)}}.Message(1, vez.Tenant("acme"))
	bulk, err := broker.Client.PublishAll(background, []vez.Message{
		plain, vez.NewMessage(queue, nil, vez.WithHandle(true)), vez.NewMessage(queue, nil, vez.Keep(time.Hour)),
	})
	must(t, err)
	stored := vez.JobID{Queue: queue, Tenant: "acme", ID: publishMessage(t, typed).ID}
	for _, handle := range []vez.Handle{publishMessage(t, typed), stored, bulk[1], bulk[2]} {
		lookup(t, handle, 0, vez.StatePending)
	}
	for _, handle := range []vez.Handle{bulk[0], publishMessage(t, plain), bulk[1].Key, nil} {
		_, err := broker.Client.Cancel(background, handle)
		assertContains(t, err, "WithHandle(true)")
	}
}

func TestCancelledJobStopsBeforeItsNextExtensionAndPublishesNothing(t *testing.T) {
	queue := newQueue(t)
	published := publishMessage(t, vez.NewMessage(queue, nil, vez.WithHandle(true)))
	consume(t, broker.Client, queue, 1, func(ctx context.Context, job *vez.Job) error {
		broker.Client.Cancel(background, published)
		start := time.Now()
		if <-ctx.Done(); isLate(start, 3*time.Second) {
			t.Error("Expected the stop signal before the next extension")
		}
		return job.Chain(vez.NewMessage(queue, "next"))
	})
	await(t, "a warning", func() bool { return warnings(published.ID, "not published") > 0 })
	if awaitDepth(t, queue, 0); warnings(published.ID, "") != 1 {
		t.Errorf("Expected only one warning. The log:\n%s", logged.String())
	}
}

func TestConflictInAChainIsPermanent(t *testing.T) {
	queue, held := queueWith(t, vez.Settings{}), vez.NewMessage(newQueue(t), nil, vez.UniqueKey("k"))
	publishMessage(t, held)
	published := publishMessage(t, vez.NewMessage(queue, nil, vez.Keep(time.Hour)))
	broker.Drain(t, queue, vez.HandlerFunc(func(_ context.Context, job *vez.Job) error { return job.Chain(held) }))
	lookup(t, published, 0, vez.StateDead)
}

func TestRunShowsInheritedLanes(t *testing.T) {
	published := veztest.Run(t, vez.HandlerFunc(func(_ context.Context, job *vez.Job) error {
		job.Chain(vez.NewMessage("q", nil))
		return job.Chain(vez.NewMessage("q", nil, vez.Lane("")))
	}), vez.NewMessage("q", nil, vez.Lane("import"))).Published
	if published[0].Lane != "import" || published[1].Lane != "" {
		t.Errorf("Got %q and %q", published[0].Lane, published[1].Lane)
	}
}
