package vez_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"example.com/vez"
)

func fillWith(queue string, count int, options ...vez.Option) func(*vez.Batch) error {
	return func(batch *vez.Batch) error {
		for i := range count {
			batch.Publish(vez.NewMessage(queue, i, options...))
		}
		return nil
	}
}

func TestSkippedBatchLeavesTheExistingOneAlone(t *testing.T) {
	queue := newQueue(t)
	followUp := vez.NewMessage(queue, nil, vez.UniqueKey("import"), vez.OnConflict(vez.Skip))
	_, err := broker.Client.Batch(background, followUp, func(open *vez.Batch) error {
		skipped, err := broker.Client.Batch(background, followUp, fillWith(queue, 1))
		must(t, err)
		_, err = broker.Client.Batch(background, followUp, fillWith(queue, 1, vez.IdempotencyKey("k")))
		assertContains(t, err, "not allowed for a member")
		if status := lookup(t, open, 0, vez.StateWaitingForBatch); skipped.Status != vez.Skipped || status.Counts.Unfinished > 0 {
			t.Errorf("Got %+v and %+v", skipped, status)
		}
		_, err = broker.Client.Cancel(background, open)
		return err
	})
	if !errors.Is(err, vez.ErrBatchClosed) {
		t.Errorf("Got %v", err)
	}
}

func TestMembersWaitInOrderForLongerThanTheTimeout(t *testing.T) {
	t.Parallel()
	const count = 140 // Over 40 rounds of at least 50 ms.
	queue, other := queueWith(t, vez.Settings{PerTenant: vez.Limits{Backlog: vez.Int(2)}}), newQueue(t)
	client, payloads := newClient(t, vez.Options{Timeout: 2 * time.Second}), make(chan string, count)
	consume(t, client, queue, 1, func(_ context.Context, job *vez.Job) error {
		payloads <- string(job.Payload)
		return nil
	})
	_, err := client.Batch(background, vez.NewMessage(other, nil, vez.Tenant("acme")), fillWith(queue, count))
	must(t, err)
	for i := range count {
		if payload := next(t, payloads); payload != fmt.Sprint(i) {
			t.Fatalf("Expected member %d, but got %s", i, payload)
		}
	}
	if counts := next(t, receive(t, client, other)).Counts; !counts.AllSucceeded || counts.Succeeded != count {
		t.Errorf("Got %+v", counts)
	}
}

func TestFullBacklogTimesOutWithoutBlockingOtherTenants(t *testing.T) {
	t.Parallel()
	queue := queueWith(t, vez.Settings{PerTenant: vez.Limits{Backlog: vez.Int(1)}})
	client := newClient(t, vez.Options{Timeout: 3 * time.Second})
	published, err := client.Batch(background, vez.NewMessage(newQueue(t), nil, vez.Tenant("acme")), func(batch *vez.Batch) error {
		fillWith(queue, 600)(batch)
		ctx, cancel := context.WithTimeout(background, 2*time.Second)
		defer cancel()
		_, err := client.Publish(ctx, vez.NewMessage(queue, nil, vez.Tenant("zenith")))
		return err
	})
	if reason(err) != "TENANT_BACKLOG_FULL" {
		t.Fatalf("Got %v", err)
	}
	lookup(t, published, 0, vez.StateUnknown)
}

func TestManyStalledBatchesDoNotBlockOtherMessages(t *testing.T) {
	t.Parallel()
	full, other := queueWith(t, vez.Settings{PerTenant: vez.Limits{Backlog: vez.Int(1)}}), newQueue(t)
	client, errPublished := newClient(t, vez.Options{Timeout: 2 * patience}), errors.New("published")
	ctx, cancel := context.WithTimeout(background, patience)
	defer cancel()
	var stall func(count int) error
	stall = func(count int) error {
		if count == 0 {
			_, err := client.Publish(ctx, vez.NewMessage(other, nil))
			must(t, err)
			return errPublished
		}
		_, err := client.Batch(ctx, vez.NewMessage(other, nil, vez.Tenant("acme")), func(batch *vez.Batch) error {
			must(t, fillWith(full, 900)(batch))
			return stall(count - 1)
		})
		return err
	}
	if err := stall(20); !errors.Is(err, errPublished) {
		t.Fatalf("Got %v", err)
	}
}
