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
	"runtime"
	"strconv"
	"strings"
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

func millis(text string) time.Duration {
	return time.Duration(number(text)) * time.Millisecond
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
	select {
	case <-time.After(millis(job.Headers["takes_ms"])):
	case <-ctx.Done():
		return ctx.Err()
	}
	time.Sleep(millis(job.Headers["blocks_ms"]))
	switch job.Headers["fails_with"] {
	case "invalid_text":
		return errors.New("Ann \xed\xa0\xbd")
	case "huge_text":
		return errors.New(strings.Repeat("€", 3_500_000))
	case "no_text":
		return (*os.PathError)(nil) // Its method Error panics.
	case "fatal":
		runtime.Goexit()
	}
	if text := job.Headers["fails"]; text != "" {
		return errors.New(text)
	}
	say(event{"finished": name})
	return nil
}

func publish(ctx context.Context, client *vez.Client, order command) ([]vez.Published, error) {
	if trace := order.Headers["trace"]; trace != "" {
		ctx = context.WithValue(ctx, traceKey{}, trace)
	}
	var messages []vez.Message
	for _, payload := range order.Payloads {
		messages = append(messages, vez.Message{
			Payload:        []byte(payload),
			Headers:        order.Headers,
			Delay:          millis(order.Headers["delay_ms"]),
			IdempotencyKey: order.Headers["key"],
			Name:           order.Headers["name"],
		})
	}
	switch order.How {
	case "single":
		published, err := client.Publish(ctx, order.Queue, messages[0])
		return []vez.Published{published}, err
	case "batch":
		return client.PublishAll(ctx, order.Queue, messages)
	}
	var results []*vez.Result
	var buffer []byte
	for i, message := range messages {
		if order.How == "reuse" {
			buffer = append(buffer[:0], message.Payload...)
			message.Payload = buffer
			message.Headers["index"] = strconv.Itoa(i)
		}
		result, err := client.Send(ctx, order.Queue, message)
		if err != nil {
			return nil, err
		}
		results = append(results, result)
		if order.How == "reuse" {
			copy(buffer, make([]byte, len(buffer)))
			message.Headers["index"] = "overwritten"
		}
	}
	var all []vez.Published
	for _, result := range results {
		published, err := result.Get(ctx)
		if err != nil {
			return nil, err
		}
		all = append(all, published)
	}
	return all, nil
}

func sayPublished(all []vez.Published) {
	var ids []string
	var duplicates []bool
	for _, each := range all {
		ids = append(ids, each.ID)
		duplicates = append(duplicates, each.Duplicate)
	}
	say(event{"published": ids, "duplicates": duplicates})
}

func reason(err error) string {
	var known *vez.Error
	if errors.As(err, &known) && known.Reason != "" {
		return known.Reason
	}
	return err.Error()
}

func main() {
	client, err := vez.NewClient(vez.Options{
		Timeout:         millis(os.Getenv("DRIVER_TIMEOUT_MS")),
		ShutdownTimeout: millis(os.Getenv("DRIVER_SHUTDOWN_MS")),
		Idempotent:      os.Getenv("DRIVER_IDEMPOTENT") != "false",
		Inject:          inject,
		Extract:         extract,
	})
	if err != nil {
		log.Fatal(err)
	}
	ctx, cancel := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer cancel()
	var consumers sync.WaitGroup
	go func() {
		lines := bufio.NewScanner(os.Stdin)
		lines.Buffer(nil, 64<<20)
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
			} else if all, err := publish(ctx, client, order); err != nil {
				say(event{"rejected": reason(err)})
			} else {
				sayPublished(all)
			}
		}
		os.Exit(1) // The test has ended.
	}()
	<-ctx.Done()
	consumers.Wait()
	client.Close()
}
