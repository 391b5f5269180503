// Command driver runs the client for the conformance suite (see README.md).
package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"log"
	"os"
	"os/signal"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"example.com/vez"
)

type command struct {
	Do          string
	Queue       string
	Concurrency int
	How         string
	Headers     map[string]string
	Payloads    []string
	Name        string
}

type event map[string]interface{}

var (
	output  = json.NewEncoder(os.Stdout)
	mutex   sync.Mutex
	started int32
)

func say(what event) {
	mutex.Lock()
	defer mutex.Unlock()
	if err := output.Encode(what); err != nil {
		log.Fatal(err)
	}
}

func number(text string) int {
	value, _ := strconv.Atoi(text) // 0 if there is none.
	return value
}

// traceKey finds the trace in a context, where a program would use OpenTelemetry.
type traceKey struct{}

func inject(ctx context.Context, headers map[string]string) {
	if trace, ok := ctx.Value(traceKey{}).(string); ok {
		headers["traceparent"] = trace
	}
}

func extract(ctx context.Context, headers map[string]string) context.Context {
	return context.WithValue(ctx, traceKey{}, headers["traceparent"])
}

func handle(ctx context.Context, job *vez.Job) error {
	atomic.AddInt32(&started, 1)
	name := string(job.Payload)
	say(event{
		"started": name, "attempts": job.Attempts, "tenant": job.Headers["tenant"], "trace": ctx.Value(traceKey{}),
	})
	for int(atomic.LoadInt32(&started)) < number(job.Headers["together"]) {
		time.Sleep(10 * time.Millisecond)
	}
	time.Sleep(time.Duration(number(job.Headers["takes_ms"])) * time.Millisecond)
	if text := job.Headers["fails"]; text != "" {
		return errors.New(text)
	}
	say(event{"finished": name})
	return nil
}

func publish(ctx context.Context, client *vez.Client, order command) ([]string, error) {
	if trace := order.Headers["trace"]; trace != "" {
		ctx = context.WithValue(ctx, traceKey{}, trace)
	}
	var messages []vez.Message
	for _, payload := range order.Payloads {
		messages = append(messages, vez.Message{
			Payload: []byte(payload),
			Headers: order.Headers,
			Delay:   time.Duration(number(order.Headers["delay_ms"])) * time.Millisecond,
			Name:    order.Headers["name"],
		})
	}
	switch order.How {
	case "single":
		id, err := client.Publish(ctx, order.Queue, messages[0])
		return []string{id}, err
	case "batch":
		return client.PublishAll(ctx, order.Queue, messages)
	}
	var ids []string
	var results []*vez.Result
	for _, message := range messages {
		result, err := client.Send(ctx, order.Queue, message)
		if err != nil {
			return nil, err
		}
		results = append(results, result)
	}
	for _, result := range results {
		id, err := result.Get(ctx)
		if err != nil {
			return nil, err
		}
		ids = append(ids, id)
	}
	return ids, nil
}

func reason(err error) string {
	var known *vez.Error
	if errors.As(err, &known) && known.Reason != "" {
		return known.Reason
	}
	return err.Error()
}

func main() {
	client, err := vez.NewClient(vez.Options{Idempotent: true, Inject: inject, Extract: extract})
	if err != nil {
		log.Fatal(err)
	}
	ctx, cancel := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer cancel()
	var consumers sync.WaitGroup
	go func() {
		lines := bufio.NewScanner(os.Stdin)
		for lines.Scan() {
			var order command
			if err := json.Unmarshal(lines.Bytes(), &order); err != nil {
				log.Fatal(err)
			}
			if order.Do == "consume" {
				consumers.Add(1)
				go func() {
					defer consumers.Done()
					if err := client.Consume(ctx, order.Queue, order.Concurrency, handle); err != nil {
						say(event{"ended": reason(err)})
						cancel()
					}
				}()
			} else if order.Do == "cancel" {
				result, err := client.Cancel(ctx, order.Queue, order.Name)
				if err != nil {
					log.Fatal(err)
				}
				say(event{"cancelled": result})
			} else if ids, err := publish(ctx, client, order); err != nil {
				say(event{"rejected": reason(err)})
			} else {
				say(event{"published": ids})
			}
		}
		os.Exit(1) // The test has ended.
	}()
	<-ctx.Done()
	consumers.Wait()
	client.Close()
}
