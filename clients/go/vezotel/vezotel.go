// Package vezotel records the spans and metrics of a Vez client, following OpenTelemetry's messaging conventions.
package vezotel

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/metric"
	"go.opentelemetry.io/otel/metric/noop"
	"go.opentelemetry.io/otel/propagation"
	"go.opentelemetry.io/otel/trace"

	"example.com/vez"
)

const messageID = attribute.Key("messaging.message.id")

// The conventional buckets in seconds, extended for long jobs.
var buckets = []float64{0.005, 0.01, 0.025, 0.05, 0.075, 0.1, 0.25, 0.5, 0.75, 1, 2.5, 5, 7.5, 10, 30, 60, 300, 1800}

// Config chooses where telemetry goes. Each field defaults to its global instance; without a global propagator, messages
// carry the W3C trace context.
type Config struct {
	TracerProvider trace.TracerProvider
	MeterProvider  metric.MeterProvider
	Propagator     propagation.TextMapPropagator
}

// Instrument returns options for a client that records the spans "send QUEUE" and "process QUEUE", and the histogram
// messaging.process.duration. Existing middleware, headers, observers and hooks remain, and run within the spans.
//
// The span and the duration of a job measure its handler, but are recorded once its outcome is known, with the attribute
// messaging.vez.outcome.
func Instrument(options vez.Options, config Config) vez.Options {
	duration, err := cmp.Or(config.MeterProvider, otel.GetMeterProvider()).Meter("vez").Float64Histogram(
		"messaging.process.duration", metric.WithUnit("s"), metric.WithExplicitBucketBoundaries(buckets...))
	if err != nil {
		otel.Handle(err)
		duration = noop.Float64Histogram{}
	}
	tracer := cmp.Or(config.TracerProvider, otel.GetTracerProvider()).Tracer("vez")
	i := &instruments{original: options, config: config, tracer: tracer, duration: duration}
	options.Middleware = append([]vez.Middleware{i.process}, options.Middleware...)
	options.Headers, options.OnPublish, options.OnOutcome = i.headers, i.send, i.record
	return options
}

type instruments struct {
	original vez.Options
	config   Config
	tracer   trace.Tracer
	duration metric.Float64Histogram
	attempts sync.Map // By *vez.Job, until the outcome is known.
}

type attempt struct {
	span           trace.Span
	queue, jobType string // The handler can change the job.
	start          time.Time
	end            atomic.Pointer[time.Time] // Nil while the handler runs.
}

func (i *instruments) propagator() propagation.TextMapPropagator {
	if i.config.Propagator != nil {
		return i.config.Propagator
	}
	if global := otel.GetTextMapPropagator(); len(global.Fields()) > 0 {
		return global
	}
	return propagation.TraceContext{}
}

func (i *instruments) headers(ctx context.Context) map[string]string {
	headers := propagation.MapCarrier{}
	i.propagator().Inject(ctx, headers)
	if i.original.Headers != nil {
		maps.Copy(headers, i.original.Headers(ctx))
	}
	return headers
}

func (i *instruments) send(ctx context.Context, call vez.PublishCall) (context.Context, func(string, error)) {
	ctx, span := i.tracer.Start(ctx, strings.TrimSpace("send "+call.Queue), trace.WithSpanKind(trace.SpanKindProducer),
		trace.WithAttributes(attributes("send", call.Queue, call.Type, call.Tenant)...))
	if call.Count > 1 {
		span.SetAttributes(attribute.Int("messaging.batch.message_count", call.Count))
	}
	end := func(string, error) {}
	if i.original.OnPublish != nil {
		ctx, end = i.original.OnPublish(ctx, call)
	}
	return ctx, func(id string, err error) {
		defer span.End()
		end(id, err)
		if err != nil {
			fail(span, err)
		} else if id != "" {
			span.SetAttributes(messageID.String(id))
		}
	}
}

func (i *instruments) process(ctx context.Context, job *vez.Job, next func(context.Context) error) error {
	// Without this, all jobs that carry no trace would join the span in which Consume was called.
	ctx = trace.ContextWithSpanContext(ctx, trace.SpanContext{})
	ctx = i.propagator().Extract(ctx, propagation.MapCarrier(job.Headers))
	start := time.Now()
	ctx, span := i.tracer.Start(ctx, "process "+job.Queue, trace.WithSpanKind(trace.SpanKindConsumer), trace.WithTimestamp(start),
		trace.WithAttributes(attributes("process", job.Queue, job.Type, job.Tenant)...),
		trace.WithAttributes(messageID.String(job.ID), attribute.Int("messaging.vez.attempt", job.Attempts+1)))
	current := &attempt{span: span, queue: job.Queue, jobType: job.Type, start: start}
	i.attempts.Store(job, current)
	defer func() {
		end := time.Now()
		current.end.Store(&end)
	}()
	return next(ctx)
}

// record ends the span of an attempt, and records its duration.
func (i *instruments) record(ctx context.Context, job *vez.Job, outcome vez.Outcome) {
	if found, ok := i.attempts.LoadAndDelete(job); ok {
		current, now := found.(*attempt), time.Now()
		end, knownType := *cmp.Or(current.end.Load(), &now), ""
		defer current.span.End(trace.WithTimestamp(end))
		if job.HasKnownType() {
			knownType = current.jobType
		}
		kind := attribute.String("messaging.vez.outcome", string(outcome.Kind))
		current.span.SetAttributes(kind)
		series := append(attributes("process", current.queue, knownType, ""), kind)
		if outcome.Err != nil && (outcome.IsError || !isDeliberate(outcome)) {
			series = append(series, fail(current.span, outcome.Err, trace.WithTimestamp(end)))
		}
		i.duration.Record(ctx, end.Sub(current.start).Seconds(), metric.WithAttributes(series...))
	}
	if i.original.OnOutcome != nil {
		i.original.OnOutcome(ctx, job, outcome)
	}
}

// isDeliberate returns whether the handler has asked to run again, or has obeyed a cancellation.
func isDeliberate(outcome vez.Outcome) bool {
	var verdict *vez.Verdict
	return errors.As(outcome.Err, &verdict) && verdict.Kind != vez.KindPermanent ||
		outcome.Kind == vez.OutcomeCancelled && errors.Is(outcome.Err, context.Canceled)
}

// attributes omits empty values.
func attributes(operation, queue, jobType, tenant string) []attribute.KeyValue {
	return slices.DeleteFunc([]attribute.KeyValue{
		attribute.String("messaging.system", "vez"),
		attribute.String("messaging.operation.name", operation),
		attribute.String("messaging.operation.type", operation),
		attribute.String("messaging.destination.name", queue),
		attribute.String("messaging.vez.job.type", jobType),
		attribute.String("messaging.vez.tenant", tenant),
	}, func(each attribute.KeyValue) bool { return each.Value.AsString() == "" })
}

// fail marks a span as failed, and returns the attribute error.type.
func fail(span trace.Span, err error, options ...trace.EventOption) attribute.KeyValue {
	errorType := attribute.String("error.type", fmt.Sprintf("%T", err))
	span.RecordError(err, options...)
	span.SetStatus(codes.Error, err.Error())
	span.SetAttributes(errorType)
	return errorType
}
