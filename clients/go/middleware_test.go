package vez_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	protobuf "google.golang.org/protobuf/proto"

	"example.com/vez"
	proto "example.com/vez/vezpb"
)

type proceed = func(context.Context) error

// failingJob runs a job whose handler always fails, until a logged line of its queue contains the text.
func failingJob(t *testing.T, queue, text string, middleware ...vez.Middleware) {
	client := newClient(t, vez.Options{Address: broker.Address, Middleware: middleware})
	_, err := client.Publish(background, vez.NewMessage(queue, nil, vez.Tenant("acme"), vez.Type("mail")))
	must(t, err)
	ctx, stop := context.WithCancel(background)
	defer stop()
	go client.Consume(ctx, queue, 1, vez.HandlerFunc(func(context.Context, *vez.Job) error { return errors.New("broken") }))
	await(t, text, func() bool { return warnings("ERROR Queue "+queue, text) == 1 })
}

func TestMiddlewareCannotAckAFailedOrSkippedJob(t *testing.T) {
	for text, middleware := range map[string]vez.Middleware{
		"without calling next": func(context.Context, *vez.Job, proceed) error { return nil },
		"broken":               func(ctx context.Context, _ *vez.Job, run proceed) error { run(ctx); return nil },
		"only once":            func(ctx context.Context, _ *vez.Job, run proceed) error { run(ctx); return run(ctx) },
		"replaced broken": func(ctx context.Context, _ *vez.Job, run proceed) error {
			return vez.Permanent(fmt.Errorf("replaced %w", run(ctx)))
		},
	} {
		queue := newQueue(t)
		failingJob(t, queue, text, middleware)
		awaitDepth(t, queue+".dlq", 1)
	}
}

func TestWorkerWaitsForAHandlerThatMiddlewareHasLeftRunning(t *testing.T) {
	started, left := make(chan struct{}), make(chan struct{})
	failingJob(t, newQueue(t), "broken",
		func(ctx context.Context, _ *vez.Job, run proceed) error {
			go run(ctx)
			<-started
			close(left)
			return nil
		},
		func(ctx context.Context, _ *vez.Job, run proceed) error { close(started); <-left; return run(ctx) })
}

func TestFirstFailureAndDeadLetterAreErrors(t *testing.T) {
	queue := queueName()
	must(t, broker.Client.DeclareQueue(background, queue, vez.Settings{MaxAttempts: vez.Int(3)}))
	failingJob(t, queue, "vez_attempt=3")
	if warnings("ERROR Queue "+queue, "vez_type=mail vez_tenant=acme") != 2 || warnings("WARN Queue "+queue, "vez_attempt=2") != 1 {
		t.Errorf("Expected two errors and a warning, but got:\n%s", logged.String())
	}
}

func TestObserverLearnsTheOutcomeOfEachCall(t *testing.T) {
	queue, ends := newQueue(t), make(chan string, 1)
	observer := func(ctx context.Context, call vez.PublishCall) (context.Context, func(string, error)) {
		return ctx, func(id string, err error) { ends <- fmt.Sprint(call, id != "", err != nil) }
	}
	client := newClient(t, vez.Options{Address: broker.Address, OnPublish: observer})
	expect := func(call vez.PublishCall, succeeds bool) {
		t.Helper()
		if end := next(t, ends); end != fmt.Sprint(call, succeeds, !succeeds) {
			t.Errorf("Expected %v, but got %s", call, end)
		}
	}
	message := vez.NewMessage(queue, nil)
	client.Send(background, message)
	expect(vez.PublishCall{Queue: queue, Count: 1}, true)
	client.Batch(background, message, func(batch *vez.Batch) error { return batch.Publish(message) })
	expect(vez.PublishCall{Queue: queue, Count: 1}, true)
	client.PublishAll(background, []vez.Message{message, vez.NewMessage(queueName(), nil)}, vez.Tenant("acme"))
	expect(vez.PublishCall{Tenant: "acme", Count: 2}, false)
}

func TestOutboxRowHasTheContextUnlessItIsASchedule(t *testing.T) {
	headers := func(context.Context) map[string]string { return map[string]string{"a": "client", "b": "client"} }
	client := newClient(t, vez.Options{Address: broker.Address, Headers: headers})
	for expected, option := range map[string]vez.Option{
		"map[a:own b:client]": vez.Headers(map[string]string{"a": "own"}),
		"map[]":               vez.Every(time.Hour),
	} {
		row, err := client.OutboxRow(background, vez.NewMessage("q", nil, vez.Tenant("acme"), vez.UniqueKey("key"), option))
		must(t, err)
		options := &proto.NewMessage{}
		must(t, protobuf.Unmarshal(row.Options, options))
		if row.Tenant != "acme" || row.Payload == nil || options.UniqueKey != "key" || fmt.Sprint(options.Headers) != expected {
			t.Errorf("Expected the headers %s, but got %v with %v", expected, row, options)
		}
	}
}
