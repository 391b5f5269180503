package vez_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"runtime/pprof"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"example.com/vez"
)

// newHookedClient returns a client whose hook passes on the outcomes.
func newHookedClient(t *testing.T) (*vez.Client, <-chan vez.Outcome) {
	outcomes := make(chan vez.Outcome, 100)
	return newClient(t, vez.Options{OnOutcome: func(_ context.Context, _ *vez.Job, each vez.Outcome) { outcomes <- each }}), outcomes
}

// quiet wraps an error without quoting it.
type quiet struct{ cause error }

func (q *quiet) Error() string { return "fetch failed" }
func (q *quiet) Unwrap() error { return q.cause }

func TestOutcomeIsTheDecisionOfTheBroker(t *testing.T) {
	client, outcomes := newHookedClient(t)
	for expected, handler := range map[string]func(*vez.Job) error{
		"{succeeded <nil> false}":              func(*vez.Job) error { return nil },
		"{retrying panic: oops true}":          func(*vez.Job) error { panic("oops") },
		"{retrying retry_after: 1h0m0s false}": func(*vez.Job) error { return vez.RetryAfter(time.Hour) },
		"{postponed too new false}":            func(*vez.Job) error { return vez.Decline(errors.New("too new")) },
		"{dead permanent failure true}":        func(*vez.Job) error { return vez.Permanent(nil) },
		"{dead cannot publish the job's":       func(job *vez.Job) error { return job.Chain(vez.NewMessage("missing", nil)) },
	} {
		queue := queueWith(t, vez.Settings{})
		publish(t, client, queue, "job")
		ctx, stop := context.WithCancel(background)
		must(t, client.Consume(ctx, queue, 1, vez.HandlerFunc(func(_ context.Context, job *vez.Job) error {
			stop()
			return handler(job)
		})))
		if len(outcomes) != 1 {
			t.Fatalf("Expected %s before Consume returns, but got %d outcomes", expected, len(outcomes))
		}
		assertContains(t, <-outcomes, expected)
	}
}

func TestStoredErrorHasItsCauses(t *testing.T) {
	refused, cycle := errors.New("refused"), &quiet{}
	cycle.cause = cycle
	errs := map[string]error{
		"fetch failed; caused by refused":          &quiet{refused},
		"step 1: refused":                          fmt.Errorf("step 1: %w", refused),
		"refused\nfetch failed; caused by EOF":     errors.Join(refused, &quiet{errors.New("EOF")}),
		"retry_after: 1s: refused":                 fmt.Errorf("%w: %w", vez.RetryAfter(time.Second), refused),
		"retry_after: 0s; caused by refused":       &vez.Verdict{Kind: vez.KindRetryAfter, Err: refused},
		"panic: fetch failed; caused by timed out": &vez.PanicError{Value: &quiet{errors.New("timed out")}},
		"fetch failed":                             vez.Permanent(cycle),
	}
	queue := newQueue(t)
	consume(t, broker.Client, queue, 1, func(_ context.Context, job *vez.Job) error { return errs[string(job.Payload)] })
	for expected := range errs {
		status := lookup(t, publishMessage(t, vez.NewMessage(queue, expected, vez.Keep(time.Hour))), patience, vez.StateDead)
		if status.Error != expected {
			t.Errorf("Expected %q, but got %q", expected, status.Error)
		}
	}
}

func TestJobHasTheContextOfConsumeAndNothingOfOtherJobs(t *testing.T) {
	type key string
	const count = 1_000 // Enough for jobs to start their successors.
	var hooks atomic.Int32
	queue := newBacklog(t, count)
	ctx, stop := context.WithTimeout(context.WithValue(background, key("worker"), true), patience)
	defer stop()
	client := newClient(t, vez.Options{
		Middleware: []vez.Middleware{func(ctx context.Context, job *vez.Job, next proceed) error {
			if ctx.Value(key("worker")) == nil || ctx.Value(key("job")) != nil {
				t.Errorf("Got %v", ctx)
			}
			return next(context.WithValue(ctx, key("job"), job.ID))
		}},
		OnOutcome: func(ctx context.Context, job *vez.Job, _ vez.Outcome) {
			if ctx.Value(key("job")) != job.ID || ctx.Err() != nil {
				t.Errorf("Got %v in the hook", ctx)
			}
			if hooks.Add(1) == count {
				stop()
			}
		},
	})
	jobs := 0
	must(t, client.Consume(ctx, queue, 1, vez.HandlerFunc(func(ctx context.Context, _ *vez.Job) error {
		if jobs++; jobs%100 == 0 {
			var profile strings.Builder
			pprof.Lookup("goroutine").WriteTo(&profile, 1)
			for _, record := range strings.Split(profile.String(), "\n\n") {
				if strings.Contains(record, "pprof.writeGoroutine") && strings.Contains(record, "leaked") {
					t.Errorf("Job %d has the profiler labels of another job", jobs)
				}
			}
		}
		pprof.SetGoroutineLabels(pprof.WithLabels(ctx, pprof.Labels("leaked", "yes")))
		return nil
	})))
	if hooks.Load() != count {
		t.Errorf("Got %d outcomes", hooks.Load())
	}
}

func TestFaultOfTheHookIsLoggedAndChangesNothing(t *testing.T) {
	for _, fault := range []func(){func() { panic("oops") }, runtime.Goexit} {
		queue := newBacklog(t, 2)
		client := newClient(t, vez.Options{OnOutcome: func(context.Context, *vez.Job, vez.Outcome) { fault() }})
		receive(t, client, queue)
		await(t, "two errors", func() bool { return warnings(queue, "OnOutcome failed") == 2 })
		awaitDepth(t, queue, 0)
	}
}

func TestBlockedHookHoldsNoSlotButEventuallyStallsTheWorker(t *testing.T) {
	const count = 2_500
	var hooks atomic.Int32
	queue, unblock := newBacklog(t, count), make(chan bool)
	client := newClient(t, vez.Options{OnOutcome: func(context.Context, *vez.Job, vez.Outcome) {
		hooks.Add(1)
		<-unblock
	}})
	consume(t, client, queue, 1, func(context.Context, *vez.Job) error { return nil })
	await(t, "many calls", func() bool { return hooks.Load() >= 1_000 })

	await(t, "a stalled worker", func() bool {
		vez.SkipTime(client, 30*time.Second)
		return client.Health() != nil
	})

	if reason(client.Health()) != "WORKER_STALLED" || hooks.Load() == count {
		t.Errorf("Got %v after %d calls", client.Health(), hooks.Load())
	}
	close(unblock)
	await(t, "a healthy worker", func() bool { return client.Health() == nil && hooks.Load() >= count })
}

func hang(until <-chan bool) { <-until }

func TestHungHandlersLoseTheirSlotsAndFinallyEndTheWorker(t *testing.T) {
	heartbeat := filepath.Join(t.TempDir(), "heartbeat")
	queue := queueWith(t, vez.Settings{Timeout: time.Millisecond, VisibilityTimeout: time.Hour, MaxAttempts: vez.Int(1)})
	client, outcomes := newHookedClient(t)
	overdue, finish := make(chan bool), make(chan bool)
	defer close(finish)
	_, ended := consume(t, client, queue, 1, func(ctx context.Context, _ *vez.Job) error {
		<-ctx.Done()
		overdue <- true
		hang(finish)
		return nil
	})

	for range 4 {
		publish(t, client, queue, "hangs")
		next(t, overdue)
		must(t, client.Health())
		vez.Beat(heartbeat)
		must(t, os.Remove(heartbeat))
		vez.SkipTime(client, time.Millisecond)
		vez.SkipTime(client, 5*time.Second)
		outcome := next(t, outcomes)
		abandoned, _ := outcome.Err.(*vez.AbandonedError)
		if outcome.Kind != vez.OutcomeDead || abandoned == nil || !strings.Contains(abandoned.Stack, "vez_test.hang(") {
			t.Fatalf("Got %#v", outcome)
		}
	}

	if err := next(t, ended); reason(err) != "HANDLERS_HUNG" || client.Health() != err {
		t.Errorf("Got %v and %v", err, client.Health())
	}
	if vez.Beat(heartbeat); os.Remove(heartbeat) == nil {
		t.Error("Expected no heartbeat")
	}
}

func TestHeartbeatFileMustBeWritable(t *testing.T) {
	t.Setenv("VEZ_HEARTBEAT_FILE", filepath.Join(t.TempDir(), "missing", "heartbeat"))
	assertContains(t, broker.Client.Consume(background, "mail", 1, sendMail.Handler(succeed)), "VEZ_HEARTBEAT_FILE")
}
