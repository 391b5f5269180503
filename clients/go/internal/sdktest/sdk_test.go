package sdktest

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/getsentry/sentry-go"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/sdk/metric"
	"go.opentelemetry.io/otel/sdk/metric/metricdata"
	"go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"

	"example.com/vez"
	"example.com/vez/vezotel"
	"example.com/vez/veztest"
)

var broker *veztest.Broker

func TestMain(m *testing.M) {
	var err error
	if broker, err = veztest.Start(); err != nil {
		log.Fatal(err)
	}
	defer broker.Close()
	m.Run()
}

func equal(t *testing.T, actual, expected any) {
	t.Helper()
	if !reflect.DeepEqual(actual, expected) {
		t.Fatalf("Expected %v, but got %v", expected, actual)
	}
}

// start returns a client of a new queue, and a context for its worker.
func start(t *testing.T, queue string, options vez.Options) (*vez.Client, context.Context, func()) {
	options.Address = broker.Address
	client, err := vez.NewClient(options)
	equal(t, err, nil)
	t.Cleanup(client.Close)
	ctx, stop := context.WithTimeout(context.Background(), time.Minute)
	t.Cleanup(stop)
	equal(t, client.DeclareQueue(ctx, queue, vez.Settings{}), nil)
	return client, ctx, stop
}

func value(set attribute.Set, key attribute.Key) any {
	if found, ok := set.Value(key); ok {
		return found.AsInterface()
	}
	return nil
}

func TestOneTraceLeadsFromARequestThroughAJobToTheNext(t *testing.T) {
	recorder, reader := tracetest.NewSpanRecorder(), metric.NewManualReader()
	tracers := trace.NewTracerProvider(trace.WithSpanProcessor(recorder))
	config := vezotel.Config{TracerProvider: tracers, MeterProvider: metric.NewMeterProvider(metric.WithReader(reader))}
	client, ctx, stop := start(t, "traced", vezotel.Instrument(vez.Options{}, config))
	order := vez.JobType[int]{Name: "order", Queue: "traced"}

	inRequest, request := tracers.Tracer("web").Start(ctx, "POST /orders")
	published, err := client.Publish(inRequest, order.Message(1, vez.Tenant("acme")))
	equal(t, err, nil)
	equal(t, client.Consume(ctx, "traced", 1, vez.Route(
		order.Handler(func(_ context.Context, job *vez.Job, _ int) error {
			return job.Chain(vez.NewMessage("traced", nil, vez.Type("invented")))
		}),
		vez.HandlerFunc(func(context.Context, *vez.Job) error { stop(); panic("broken") }),
	)), nil)

	spans, parent := recorder.Ended(), request.SpanContext()
	slices.SortFunc(spans, func(a, b trace.ReadOnlySpan) int { return a.StartTime().Compare(b.StartTime()) })
	equal(t, len(spans), 3)
	for i, name := range []string{"producer: send traced", "consumer: process traced", "consumer: process traced"} {
		equal(t, spans[i].SpanKind().String()+": "+spans[i].Name(), name)
		equal(t, spans[i].Parent().WithRemote(false), parent)
		equal(t, value(attribute.NewSet(spans[i].Attributes()...), "messaging.vez.tenant"), "acme")
		parent = spans[i].SpanContext()
	}
	equal(t, value(attribute.NewSet(spans[0].Attributes()...), "messaging.message.id"), published.ID)
	equal(t, spans[2].Status(), trace.Status{Code: codes.Error, Description: "panic: broken"})
	equal(t, value(attribute.NewSet(spans[2].Attributes()...), "messaging.vez.outcome"), "retrying")

	var metrics metricdata.ResourceMetrics
	equal(t, reader.Collect(context.Background(), &metrics), nil)
	duration, errorsByType := metrics.ScopeMetrics[0].Metrics[0], map[any]any{}
	equal(t, duration.Name, "messaging.process.duration")
	for _, point := range duration.Data.(metricdata.Histogram[float64]).DataPoints {
		errorsByType[value(point.Attributes, "messaging.vez.job.type")] = value(point.Attributes, "error.type")
	}
	equal(t, errorsByType, map[any]any{"order": nil, nil: "*vez.PanicError"})
}

func TestSentryGetsEachErrorWithOnlyTheScopeOfItsJob(t *testing.T) {
	transport := &sentry.MockTransport{}
	equal(t, sentry.Init(sentry.ClientOptions{Dsn: "http://key@127.0.0.1:1/1", Transport: transport}), nil)
	client, ctx, stop := start(t, "failing", vez.Options{Middleware: []vez.Middleware{isolateSentry}, OnOutcome: reportToSentry})
	order := vez.JobType[int]{Name: "order", Queue: "failing", MaxAttempts: 3}
	for _, tenant := range []string{"acme", "nadir", "zenith"} {
		_, err := client.Publish(ctx, order.Message(1, vez.Tenant(tenant)))
		equal(t, err, nil)
	}

	equal(t, client.Consume(ctx, "failing", 1, order.Handler(func(ctx context.Context, job *vez.Job, _ int) error {
		hub := sentry.GetHubFromContext(ctx)
		hub.AddBreadcrumb(&sentry.Breadcrumb{Message: job.Tenant}, nil)
		if job.Tenant == "acme" {
			hub.Scope().SetUser(sentry.User{ID: "ann"})
			return job.Chain(vez.NewMessage("missing", nil))
		} else if job.Tenant == "nadir" {
			return vez.RetryAfter(time.Hour)
		} else if job.IsLastAttempt {
			stop()
		}
		return errors.New([]string{"first", "second", "last"}[job.Attempts])
	})), nil)

	var reported []string
	for _, event := range transport.Events() {
		equal(t, len(event.Breadcrumbs), 1)
		reported = append(reported, fmt.Sprintf("%s %s %s (%s) %.14s",
			event.Transaction, event.Tags["vez_tenant"], event.Breadcrumbs[0].Message, event.User.ID, event.Exception[0].Value))
	}
	slices.Sort(reported)
	equal(t, reported, []string{"order acme acme (ann) cannot publish", "order zenith zenith () first", "order zenith zenith () last"})
}

func TestTheReadmeShowsTheTestedRecipe(t *testing.T) {
	function := func(file string) []string {
		text, err := os.ReadFile(file)
		equal(t, err, nil)
		return strings.Fields(regexp.MustCompile(`(?s)func isolateSentry\(.*?func reportToSentry\(.*?\n *}\n`).FindAllString(string(text), 1)[0])
	}
	equal(t, function("../../README.md"), function("sdk_test.go"))
}

func isolateSentry(ctx context.Context, job *vez.Job, next func(context.Context) error) error {
	hub := sentry.CurrentHub().Clone()
	hub.Scope().SetTags(map[string]string{"vez_queue": job.Queue, "vez_type": job.Type, "vez_tenant": job.Tenant})
	hub.Scope().AddEventProcessor(func(event *sentry.Event, _ *sentry.EventHint) *sentry.Event {
		event.Transaction = job.Type
		return event
	})
	return next(sentry.SetHubOnContext(ctx, hub))
}

func reportToSentry(ctx context.Context, job *vez.Job, outcome vez.Outcome) {
	if outcome.IsError {
		sentry.GetHubFromContext(ctx).CaptureException(outcome.Err)
	}
}
