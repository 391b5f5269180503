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
