// Command webhooks delivers the webhooks of the queue "webhooks" until SIGTERM or Ctrl-C.
//
// A tenant whose server is slow or down occupies at most 4 of the 100 slots, so other tenants do not notice. Producers
// name the endpoint as the lane of each message. So a slow endpoint occupies at most 2 of its tenant's slots, and the
// tenant's other endpoints continue.
package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net/http"
	"os/signal"
	"syscall"
	"time"

	"example.com/vez"
)

// Webhook is the payload of a message.
type Webhook struct {
	URL   string          `json:"url"`
	Event json.RawMessage `json:"event"`
}

// If customers choose the URLs, use a proxy that blocks internal addresses (the variables HTTP_PROXY and HTTPS_PROXY).
var web = &http.Client{
	CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
}

// deliver makes one attempt. Its context ends after the queue's timeout, or when the job is cancelled.
func deliver(ctx context.Context, job *vez.Job, webhook Webhook) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, webhook.URL, bytes.NewReader(webhook.Event))
	if err != nil {
		return vez.Permanent(err)
	}
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("Webhook-Id", job.ID) // The same in every attempt, so the receiver can ignore duplicates.
	response, err := web.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	io.CopyN(io.Discard, response.Body, 64*1024) // Lets the next request reuse the connection.

	status, failure := response.StatusCode, fmt.Errorf("HTTP %s", response.Status)
	switch {
	case status < 300:
		log.Println("delivered", job.ID, "to", job.Tenant)
		return nil
	case status == http.StatusTooManyRequests:
		// vez.RetryAfter would delay only this webhook. A pause holds back the whole lane: all webhooks for this endpoint.
		return fmt.Errorf("%v: %w", failure, vez.PauseHeader(response.Header.Get("Retry-After"), ""))
	case status >= 500 || status == http.StatusRequestTimeout:
		return failure // Retried with a backoff.
	default:
		return vez.Permanent(failure) // The same request would fail again.
	}
}

func run() error {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	client, err := vez.NewClient(vez.Options{})
	if err != nil {
		return err
	}
	defer client.Close()

	settings := vez.Settings{
		PerTenant: vez.Limits{Concurrency: vez.Int(4)},
		PerLane:   vez.LaneLimits{Concurrency: vez.Int(2), Rate: vez.Float(20)},
		Timeout:   15 * time.Second,
	}
	if err := client.DeclareQueue(ctx, "webhooks", settings); err != nil {
		return err
	}
	return client.Consume(ctx, "webhooks", 100, vez.JSON(deliver))
}

func main() {
	if err := run(); err != nil {
		log.Fatal(err)
	}
}
