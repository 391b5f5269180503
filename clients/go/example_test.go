package vez_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"strings"
	"time"

	"example.com/vez"
)

// Tenants take turns, so zenith's report does not wait for acme's backlog.
func Example() {
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	client, err := vez.NewClient(vez.Options{}) // connects to VEZ_ADDR, or else to localhost
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()

	if err := client.DeclareQueue(ctx, "reports.daily", vez.Settings{}); err != nil {
		log.Fatal(err)
	}
	_, err = client.PublishAll(ctx, []vez.Message{
		vez.NewMessage("reports.daily", "Monday", vez.Tenant("acme")),
		vez.NewMessage("reports.daily", "Tuesday", vez.Tenant("acme")),
		vez.NewMessage("reports.daily", "Monday", vez.Tenant("zenith")),
	})
	if err != nil {
		log.Fatal(err)
	}

	render := func(ctx context.Context, job *vez.Job) error {
		fmt.Println(job.Tenant, string(job.Payload))
		if string(job.Payload) == "Tuesday" {
			stop() // A real worker stops at SIGTERM; see signal.NotifyContext.
		}
		return nil
	}
	if err := client.Consume(ctx, "reports.daily", 1, vez.HandlerFunc(render)); err != nil {
		log.Fatal(err)
	}
	// Output:
	// acme Monday
	// zenith Monday
	// acme Tuesday
}

// A unique key prevents a second sync of an account while the first is unfinished.
func ExampleClient_Publish() {
	ctx := context.Background()
	client, err := vez.NewClient(vez.Options{})
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
	if err := client.DeclareQueue(ctx, "syncs", vez.Settings{}); err != nil {
		log.Fatal(err)
	}

	message := vez.NewMessage("syncs", "contacts", vez.Tenant("acme"), vez.UniqueKey("account-7"))
	for range 2 {
		published, err := client.Publish(ctx, message)
		switch {
		case errors.Is(err, vez.ErrUniqueKeyConflict):
			fmt.Println("the previous sync is unfinished")
		case err != nil:
			log.Fatal(err)
		default:
			fmt.Println(published.Status)
		}
	}
	// Output:
	// created
	// the previous sync is unfinished
}

// With Keep, the broker stores what the handler returns.
func ExampleClient_Lookup() {
	ctx := context.Background()
	client, err := vez.NewClient(vez.Options{})
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
	if err := client.DeclareQueue(ctx, "texts", vez.Settings{}); err != nil {
		log.Fatal(err)
	}

	countWords := func(ctx context.Context, job *vez.Job) (int, error) {
		return len(strings.Fields(string(job.Payload))), nil
	}
	go client.Consume(ctx, "texts", 1, vez.Returning(countWords)) // usually in another process

	published, err := client.Publish(ctx, vez.NewMessage("texts", "Tenants take turns.", vez.Keep(time.Hour)))
	if err != nil {
		log.Fatal(err)
	}
	status, err := client.Lookup(ctx, published, time.Minute)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(status.State, string(status.Result))
	// Output: SUCCEEDED 3
}

// The follow-up waits until both rows have been imported.
func ExampleClient_Batch() {
	ctx := context.Background()
	client, err := vez.NewClient(vez.Options{})
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
	if err := client.DeclareQueue(ctx, "imports", vez.Settings{}); err != nil {
		log.Fatal(err)
	}

	followUp := vez.NewMessage("imports", "notify", vez.Tenant("acme"))
	published, err := client.Batch(ctx, followUp, func(batch *vez.Batch) error {
		for _, row := range []string{"ann@example.com", "bob@example.com"} {
			if err := batch.Publish(vez.NewMessage("imports", row)); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		log.Fatal(err)
	}

	status, err := client.Lookup(ctx, published, 0)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(status.State, status.Counts.Unfinished)
	// Output: WAITING_FOR_BATCH 2
}

// Producers and workers share the definition. Here, NewJob takes the place of the broker.
func ExampleJobType() {
	type Welcome struct {
		To string `json:"to"`
	}
	sendWelcome := vez.JobType[Welcome]{Name: "send-welcome", Queue: "mail", MaxAttempts: 5}

	message := sendWelcome.Message(Welcome{To: "ann"}, vez.Tenant("acme")) // for Client.Publish
	handler := sendWelcome.Handler(func(ctx context.Context, job *vez.Job, welcome Welcome) error {
		fmt.Printf("Welcome to %s, %s\n", job.Tenant, welcome.To)
		return nil
	}) // for Client.Consume

	job, err := vez.NewJob(message)
	if err != nil {
		log.Fatal(err)
	}
	if err := handler.Handle(context.Background(), job); err != nil {
		log.Fatal(err)
	}
	// Output: Welcome to acme, ann
}
