package vez_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"

	"example.com/vez"
)

// unprintable panics with itself, which fmt does not survive.
type unprintable struct{}

func (u unprintable) Error() string { panic(u) }

func TestFaultOfAHandlerFailsOnlyItsJob(t *testing.T) {
	faults := map[string]func(*vez.Job) error{
		"panic":         func(*vez.Job) error { panic("oops") },
		"nil panic":     func(*vez.Job) error { panic(nil) },
		"Goexit":        func(*vez.Job) error { runtime.Goexit(); return nil },
		"typed nil":     func(*vez.Job) error { return (*os.PathError)(nil) },
		"unprintable":   func(*vez.Job) error { return unprintable{} },
		"empty text":    func(*vez.Job) error { return errors.New("") },
		"invalid text":  func(*vez.Job) error { return errors.New("Ann \xed\xa0\xbd") },
		"unknown limit": func(*vez.Job) error { return vez.Pause(time.Second, "unknown") },
		"invalid limit": func(*vez.Job) error { return vez.Pause(time.Second, "\xff") },
		"no unit":       func(*vez.Job) error { return vez.RetryAfter(60) },
		"nil verdict":   func(*vez.Job) error { return fmt.Errorf("%w", (*vez.Verdict)(nil)) },
		"huge text":     func(*vez.Job) error { return errors.New(strings.Repeat("€", 1_000_000)) },
	}
	queue, client := newQueue(t), newClient(t, vez.Options{})
	consume(t, client, queue, 1, func(_ context.Context, job *vez.Job) error {
		if fault := faults[string(job.Payload)]; fault != nil {
			return fault(job)
		}
		job.Headers["changed"], job.ID = "by the handler", "another"
		return nil
	})
	for name := range faults {
		publish(t, client, queue, name)
		publish(t, client, queue, "succeeds")
	}

	awaitDepth(t, queue, 0)
	awaitDepth(t, queue+".dlq", len(faults))
}

func TestFinishedJobWithAnInvalidReportIsAcked(t *testing.T) {
	reports := map[string]map[string]uint64{
		"empty key":   {"": 1},
		"invalid key": {"\xff": 1},
		"huge key":    {strings.Repeat("k", 100_000): 1},
		"huge amount": {"tokens": 1 << 63},
	}
	queue, client := newQueue(t), newClient(t, vez.Options{})
	for name := range reports {
		publish(t, client, queue, name)
		publish(t, client, queue, "reports nothing")
	}
	consume(t, client, queue, 10, func(_ context.Context, job *vez.Job) error {
		job.Used = reports[string(job.Payload)]
		return nil
	})

	awaitDepth(t, queue, 0)
	awaitDepth(t, queue+".dlq", 0)
	if count := warnings(queue, "was not reported"); count != len(reports) {
		t.Errorf("Expected %d warnings, but got %d", len(reports), count)
	}
}

func TestManyLongErrorsAtOnceFitIntoRequests(t *testing.T) {
	const count = 300
	queue, client := newQueue(t), newClient(t, vez.Options{})
	messages := make([]vez.Message, count)
	for i := range messages {
		messages[i] = vez.NewMessage(queue, nil)
	}
	_, err := client.PublishAll(background, messages)
	must(t, err)
	var all sync.WaitGroup
	all.Add(count)
	consume(t, client, queue, count, func(context.Context, *vez.Job) error {
		all.Done()
		all.Wait()
		return errors.New(strings.Repeat("x", 1_000))
	})

	awaitDepth(t, queue+".dlq", count)
	if warnings(queue, "lost the lease")+warnings(queue, "retrying") > 0 {
		t.Error("Expected that the broker accepts every request")
	}
}

func TestWorkerWaitsForItsQueue(t *testing.T) {
	queue, client := queueName(), newClient(t, vez.Options{})
	jobs := receive(t, client, queue)
	await(t, "a warning", func() bool { return warnings(queue, "does not exist") == 1 })
	createQueue(t, queue)
	publish(t, client, queue, "hello")
	next(t, jobs)
}

// startJob returns when a handler has started a job, which ends when finish is closed or its context ends.
func startJob(t *testing.T, client *vez.Client, queue string) (id string, finish chan<- bool, stop func(), ended <-chan error) {
	id = publish(t, client, queue, "job")
	started, finished := make(chan bool, 1), make(chan bool)
	stop, ended = consume(t, client, queue, 1, func(ctx context.Context, _ *vez.Job) error {
		started <- true
		select {
		case <-finished:
		case <-ctx.Done():
		}
		return nil
	})
	next(t, started)
	return id, finished, stop, ended
}

func TestRejectedWorkerLogsAndReturnsTheError(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	server := grpc.NewServer() // Without any service.
	go server.Serve(listener)
	defer server.Stop()
	queue, client := queueName(), newClient(t, vez.Options{Address: listener.Addr().String()})

	_, ended := consume(t, client, queue, 1, func(context.Context, *vez.Job) error { return nil })

	if failure := (*vez.Error)(nil); !errors.As(next(t, ended), &failure) || failure.Code != codes.Unimplemented {
		t.Errorf("Got %v", failure)
	}
	if warnings(queue, "the worker stopped") == 0 || client.Health() == nil {
		t.Errorf("Expected an error and an unhealthy client. The log:\n%s", logged.String())
	}
}

func TestShutdownReleasesAJobWhateverItsVerdict(t *testing.T) {
	queue, client := newQueue(t), newClient(t, vez.Options{ShutdownTimeout: time.Millisecond})
	must(t, client.DeclareQueue(background, queue, vez.Settings{MaxAttempts: vez.Int(2)}))
	publish(t, client, queue, "job")
	started := make(chan *vez.Job, 1)
	stop, ended := consume(t, client, queue, 1, func(ctx context.Context, job *vez.Job) error {
		started <- job
		<-ctx.Done()
		return vez.Permanent(ctx.Err())
	})
	job := next(t, started)

	stop()

	must(t, next(t, ended))
	if again := next(t, receive(t, client, queue)); job.StopReason() != vez.StopShutdown || again.Attempts != 0 {
		t.Errorf("Expected a shutdown and no attempt, but got %q and %d", job.StopReason(), again.Attempts)
	}
}

func TestWrappedAndExcessiveVerdictsApply(t *testing.T) {
	queue, client := queueName(), newClient(t, vez.Options{})
	must(t, client.DeclareQueue(background, queue, vez.Settings{RetryDelays: []time.Duration{0}}))
	for _, payload := range []any{1, 2} {
		_, err := client.Publish(background, vez.NewMessage(queue, payload))
		must(t, err)
	}

	jobs := broker.Drain(t, queue, vez.JSON(func(_ context.Context, _ *vez.Job, number int) error {
		if number == 1 {
			return fmt.Errorf("status 400: %w", vez.Permanent(nil))
		}
		return vez.RetryAfter(30 * 24 * time.Hour)
	}))

	awaitDepth(t, queue, 1)
	awaitDepth(t, queue+".dlq", 1)
	if jobs != 2 || warnings(queue, "7 days") != 1 {
		t.Errorf("Expected 2 jobs and a warning, but got %d and:\n%s", jobs, logged.String())
	}
}

func TestShutdownSurvivesABrokenConnection(t *testing.T) {
	queue, proxy := newQueue(t), newProxy(t)
	id, finish, stop, ended := startJob(t, newClient(t, vez.Options{Address: proxy.address, ShutdownTimeout: patience}), queue)

	stop()
	await(t, "new connections", func() bool { return proxy.reset() >= 3 || len(ended) > 0 })
	close(finish)

	must(t, next(t, ended))
	if pending, leased := stats(t, queue); pending+leased > 0 || warnings(id, "") > 0 {
		t.Errorf("Expected that the job is acked, but got:\n%s", logged.String())
	}
}

func TestHandlerMayCloseTheClient(t *testing.T) {
	queue, client := newQueue(t), newClient(t, vez.Options{})
	id := publish(t, client, queue, "job")
	_, ended := consume(t, client, queue, 1, func(ctx context.Context, _ *vez.Job) error {
		client.Close()
		<-ctx.Done()
		return nil
	})

	if err := next(t, ended); err != vez.ErrClosed || warnings("did not confirm", id) != 1 {
		t.Errorf("Expected ErrClosed and an unconfirmed job, but got %v and:\n%s", err, logged.String())
	}
}

func TestSilentMistakesOfHandlersAreLogged(t *testing.T) {
	queue, client := queueName(), newClient(t, vez.Options{})
	must(t, client.DeclareQueue(background, queue, vez.Settings{Timeout: time.Millisecond}))
	returns, snoozes := publish(t, client, queue, "returns"), publish(t, client, queue, "snoozes")
	consume(t, client, queue, 1, func(ctx context.Context, job *vez.Job) error {
		if <-ctx.Done(); job.ID == snoozes {
			return vez.Snooze(60)
		}
		return nil
	})

	await(t, "two warnings", func() bool {
		return warnings(returns, "returned after the stop signal (timeout)") == 1 && warnings(snoozes, "60ns") > 0
	})
}
