package vez_test

import (
	"context"
	"testing"
	"time"

	"example.com/vez"
)

// newBacklog returns a queue with empty messages, whose leases do not expire during a test.
func newBacklog(t *testing.T, count int) string {
	queue := queueName()
	must(t, broker.Client.DeclareQueue(background, queue, vez.Settings{VisibilityTimeout: time.Hour}))
	messages := make([]vez.Message, count)
	for i := range messages {
		messages[i] = vez.NewMessage(queue, nil)
	}
	_, err := broker.Client.PublishAll(background, messages)
	must(t, err)
	return queue
}

func TestMessagesBehindASlowJobAreReleasedWithoutAnAttempt(t *testing.T) {
	const backlog = 3_000
	queue, client := newBacklog(t, backlog), newClient(t, vez.Options{})
	jobs, blocked, finish := 0, make(chan int, 1), make(chan bool)
	stop, _ := consume(t, client, queue, 1, func(context.Context, *vez.Job) error {
		if jobs++; jobs%50 == 0 {
			if _, leased := stats(t, queue); leased > 5 {
				blocked <- jobs
				<-finish
			}
		}
		return nil
	})
	defer close(finish)
	defer stop()
	left := backlog - next(t, blocked)

	others := receive(t, client, queue)

	for ; left > 0; left-- {
		if job := next(t, others); job.Attempts != 0 {
			t.Errorf("Expected no failed attempt, but message %s has %d", job.ID, job.Attempts)
		}
	}
}

func TestDrainDoesNotPrefetch(t *testing.T) {
	queue, jobs := newBacklog(t, 200), 0
	broker.Drain(t, queue, vez.HandlerFunc(func(context.Context, *vez.Job) error {
		if jobs++; jobs%50 == 0 {
			if _, leased := stats(t, queue); leased != 1 {
				t.Errorf("Expected one lease, but got %d", leased)
			}
		}
		return nil
	}))
}
