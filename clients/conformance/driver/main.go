// Command driver runs the client for the conformance suite (see README.md).
package main

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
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
	"example.com/vez/vezpb"
)

type command struct {
	Do          string
	Queue       string
	Concurrency int
	How         string
	Headers     map[string]string
	Payloads    []string
	UniqueKey   string `json:"unique_key"`
	Handle      bool
	Typed       bool
	Cancels     bool
	Tenant      string
	Limit       string
	ID          string
	Drop        bool
	Force       bool
	Settings    settings
	Payload     string
	Members     []command
	Fails       bool
	WaitMs      time.Duration `json:"wait_ms"`
}

type settings struct {
	VisibilityTimeoutMs time.Duration   `json:"visibility_timeout_ms"`
	TimeoutMs           time.Duration   `json:"timeout_ms"`
	MaxAttempts         *int            `json:"max_attempts"`
	RetryDelaysMs       []time.Duration `json:"retry_delays_ms"`
	SharedLimits        []string        `json:"shared_limits"`
	PerTenant           vez.Limits      `json:"per_tenant"`
	PerLane             vez.LaneLimits  `json:"per_lane"`
	Concurrency, Weight *int
}

type document struct {
	Text string `json:"text"`
}

// decimal is written as a string, and read from a string or a number, as decimal libraries do.
type decimal string

func (d *decimal) UnmarshalJSON(encoded []byte) error {
	return json.Unmarshal(encoded, (*json.Number)(d))
}

type invoice struct {
	Text     string    `json:"text"`
	At       time.Time `json:"at"`
	ID       string    `json:"id"`
	Amount   decimal   `json:"amount"`
	Currency string    `json:"currency"`
}

func (i invoice) Validate() error {
	if i.Text == "" || i.At.IsZero() || len(i.ID) != 36 || i.Amount == "" {
		return errors.New("text, at, id and amount are required")
	}
	if i.Currency != "EUR" {
		return errors.New("unknown currency")
	}
	return nil
}

var invoiceType = vez.JobType[invoice]{Name: "invoice-v2", Queue: "typed", MaxAttempts: 2, Timeout: 2 * time.Second}

var paymentType = vez.JobType[struct{}]{Name: "payment", Queue: "typed", MaxAttempts: 1}

var reminderType = vez.JobType[struct{}]{Name: "reminder", Queue: "typed", RetryDelays: []time.Duration{0, time.Hour}}

type sample struct {
	Title   string         `json:"title"`
	Count   int64          `json:"count"`
	Serial  int64          `json:"serial"`
	Weight  float64        `json:"weight"`
	Urgent  bool           `json:"urgent"`
	Amount  decimal        `json:"amount"`
	Due     time.Time      `json:"due"`
	Tags    []string       `json:"tags"`
	Scores  map[string]int `json:"scores"`
	Address struct {
		Zip int `json:"zip"`
	} `json:"address"`
	Remark *string `json:"remark"`
}

func relay(ctx context.Context, payload string) string {
	sampleType := vez.JobType[sample]{Name: "sample", Queue: "typed"}
	var sent *vez.Job
	handler := sampleType.Handler(func(_ context.Context, _ *vez.Job, value sample) (err error) {
		if len(value.Tags) == 0 {
			value.Tags = nil // The usual empty list.
		}
		sent, err = vez.NewJob(sampleType.Message(value))
		return err
	})
	if err := handler.Handle(ctx, &vez.Job{Type: "sample", Payload: []byte(payload)}); err != nil {
		return "rejected: " + err.Error()
	}
	return string(sent.Payload)
}

type event map[string]interface{}

var (
	output  = json.NewEncoder(os.Stdout)
	mutex   sync.Mutex
	started int32
	leaked  [][]byte      // Guarded by the mutex.
	last    vez.Published // Of the last publish or batch.
)

func say(what event) {
	mutex.Lock()
	defer mutex.Unlock()
	if err := output.Encode(what); err != nil {
		log.Fatal(err)
	}
}

func report(_ context.Context, job *vez.Job, outcome vez.Outcome) {
	text := ""
	if outcome.Err != nil {
		text = fmt.Sprintf("%.200v", outcome.Err)
	}
	say(event{"outcome": job.ID, "kind": outcome.Kind, "error": text, "is_error": outcome.IsError})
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

func inject(ctx context.Context) map[string]string {
	if trace, ok := ctx.Value(traceKey{}).(string); ok {
		return map[string]string{"traceparent": trace}
	}
	return nil
}

func extract(ctx context.Context, job *vez.Job, next func(context.Context) error) error {
	return next(context.WithValue(ctx, traceKey{}, job.Headers["traceparent"]))
}

func textOf(counts *vez.Counts) string {
	if counts == nil {
		return ""
	}
	return fmt.Sprint(counts.Unfinished, counts.Succeeded, counts.Failed, counts.Dropped, counts.AllSucceeded)
}

func decoded(encoded json.RawMessage) (text string) {
	json.Unmarshal(encoded, &text) // Empty if there is none.
	return text
}

// addEffects ignores errors, which must still fail the job.
func addEffects(job *vez.Job, name string) {
	if progress := job.Headers["progress"]; progress != "" {
		job.SetProgress(progress)
	}
	if queue := job.Headers["then"]; queue != "" {
		options := []vez.Option{vez.Header("takes_ms", "300"), vez.UniqueKey(job.Headers["then_key"])}
		if lane := job.Headers["then_lane"]; lane == "none" {
			options = append(options, vez.Lane(""))
		} else if lane != "" {
			options = append(options, vez.Lane(lane))
		}
		if policy := job.Headers["then_on_conflict"]; policy != "" {
			options = append(options, vez.OnConflict(vez.ConflictPolicy(policy)))
		}
		job.Chain(vez.NewMessage(queue, name+" next"+strings.Repeat(" ", number(job.Headers["then_bytes"])), options...))
	}
	if members := number(job.Headers["fan_out"]); members > 0 {
		job.Batch(vez.NewMessage(job.Queue, name+" done"), func(batch *vez.Batch) error {
			for i := 0; i < members; i++ {
				batch.Publish(vez.NewMessage(job.Queue, name+" member"))
			}
			return nil
		})
	}
}

func misbehave(headers map[string]string) {
	if megabytes := number(headers["leaks_mb"]); megabytes > 0 {
		mutex.Lock()
		leaked = append(leaked, bytes.Repeat([]byte("x"), megabytes<<20))
		mutex.Unlock()
	}
	if headers["kills"] != "" {
		syscall.Kill(os.Getpid(), syscall.SIGKILL)
	}
}

func withCause(err error, job *vez.Job) error {
	if cause := job.Headers["cause"]; cause != "" {
		return fmt.Errorf("%w: %w", err, errors.New(cause))
	}
	return err
}

func resultOf(job *vez.Job) any {
	switch job.Headers["returns"] {
	case "invalid":
		return make(chan int)
	case "huge":
		return strings.Repeat("x", 70_000)
	}
	return job.Headers["returns"]
}

func handleInvoice(ctx context.Context, job *vez.Job, payload invoice) (any, error) {
	return resultOf(job), handle(ctx, job, payload.Text, fmt.Sprintf("%d %s %s", payload.At.Unix(), payload.ID, payload.Amount))
}

func handleWithoutFields(ctx context.Context, job *vez.Job, _ struct{}) error {
	return handle(ctx, job, job.Type, "")
}

func handleUntyped(ctx context.Context, job *vez.Job) (any, error) {
	name := string(job.Payload)
	if job.Headers["json"] != "" {
		var decoded document
		if err := job.JSON(&decoded); err != nil {
			return nil, err
		}
		name = decoded.Text
	}
	return resultOf(job), handle(ctx, job, name, "")
}

func handle(ctx context.Context, job *vez.Job, name, invoice string) error {
	atomic.AddInt32(&started, 1)
	run := ""
	if job.Schedule != "" {
		run = fmt.Sprint(job.Schedule, " ", job.PlannedAt.Unix())
	}
	say(event{
		"started": name, "attempts": job.Attempts, "last_attempt": job.IsLastAttempt, "tenant": job.Tenant,
		"trace": ctx.Value(traceKey{}), "unique_key": job.UniqueKey, "lane": job.Lane, "progress": decoded(job.Progress()),
		"counts": textOf(job.Counts), "type": job.Type, "invoice": invoice, "run": run,
	})
	addEffects(job, name)
	misbehave(job.Headers)
	for int(atomic.LoadInt32(&started)) < number(job.Headers["together"]) {
		time.Sleep(10 * time.Millisecond)
	}
	select {
	case <-time.After(millis(job.Headers["takes_ms"])):
	case <-ctx.Done():
		return ctx.Err()
	}
	time.Sleep(millis(job.Headers["blocks_ms"]))
	if then := job.Headers["awaits_stop"]; then != "" {
		<-ctx.Done()
		say(event{"stopped": name, "reason": job.StopReason()})
		if then != "return" {
			return ctx.Err()
		}
	}
	if header, ok := job.Headers["retry_after"]; ok {
		return map[string]error{
			"retry_after": vez.RetryAfterHeader(header),
			"snooze":      vez.SnoozeHeader(header),
			"pause":       vez.PauseHeader(header, job.Headers["limit"]),
		}[job.Headers["verdict"]]
	}
	switch duration := millis(job.Headers["verdict_ms"]); job.Headers["verdict"] {
	case "retry_after":
		return withCause(vez.RetryAfter(duration), job)
	case "snooze":
		return vez.Snooze(duration)
	case "pause":
		return vez.Pause(duration, job.Headers["limit"])
	case "permanent":
		return vez.Permanent(errors.New("bad request"))
	}
	switch job.Headers["fails_with"] {
	case "invalid_text":
		return errors.New("Ann \xed\xa0\xbd")
	case "huge_text":
		return errors.New(strings.Repeat("€", 3_500_000))
	case "stack_trace":
		panic("a defect") // An error has none.
	case "no_text":
		return (*os.PathError)(nil) // Its method Error panics.
	case "fatal":
		runtime.Goexit()
	}
	if text := job.Headers["fails"]; text != "" {
		return withCause(errors.New(text), job)
	}
	say(event{"finished": name})
	return nil
}

func optionsOf(headers map[string]string) []vez.Option {
	options := []vez.Option{
		vez.Headers(headers),
		vez.Tenant(headers["tenant"]),
		vez.IdempotencyKey(headers["key"]),
		vez.UniqueKey(headers["unique_key"]),
		vez.Lane(headers["lane"]),
		vez.WithHandle(headers["handle"] == "true"),
		vez.Keep(millis(headers["keep_ms"])),
	}
	if name := headers["type"]; name != "" {
		options = append(options, vez.Type(name))
	}
	if policy := headers["on_conflict"]; policy != "" {
		options = append(options, vez.OnConflict(vez.ConflictPolicy(policy)))
	}
	if timeout := headers["batch_timeout_ms"]; timeout != "" {
		options = append(options, vez.BatchTimeout(millis(timeout)))
	}
	if delay := headers["delay_ms"]; delay != "" {
		options = append(options, vez.Delay(millis(delay)))
	}
	if limit := headers["limit"]; limit != "" {
		options = append(options, vez.Limit(limit, 1))
	}
	if interval := headers["every_ms"]; interval != "" {
		options = append(options, vez.Every(millis(interval)))
	}
	if cron := headers["cron"]; cron != "" {
		options = append(options, vez.Cron(cron, headers["zone"]))
	}
	return options
}

func runBatch(ctx context.Context, client *vez.Client, order command) (event, error) {
	followUp := vez.NewMessage(order.Queue, order.Payload, optionsOf(order.Headers)...)
	published, err := client.Batch(ctx, followUp, func(batch *vez.Batch) error {
		for _, member := range order.Members {
			batch.Publish(vez.NewMessage(member.Queue, member.Payload, optionsOf(member.Headers)...)) // An ignored error must still count.
		}
		if order.Cancels {
			if _, err := client.Cancel(ctx, batch); err != nil {
				return err
			}
		}
		if order.Fails {
			return errors.New("INVALID_ARGUMENT")
		}
		return nil
	})
	if err == nil {
		last = published
	}
	return event{"batch": published.UniqueKey, "status": published.Status}, err
}

func publish(ctx context.Context, client *vez.Client, order command) ([]vez.Published, error) {
	if trace := order.Headers["trace"]; trace != "" {
		ctx = context.WithValue(ctx, traceKey{}, trace)
	}
	options := optionsOf(order.Headers)
	switch order.How {
	case "one_invalid":
		var messages []vez.Message
		for _, text := range order.Payloads {
			messages = append(messages, vez.NewMessage(order.Queue, text, vez.UniqueKey(text)))
		}
		return client.PublishAll(ctx, messages)
	case "typed":
		var all []vez.Published
		for _, text := range order.Payloads {
			payload := invoice{text, time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC), "123e4567-e89b-12d3-a456-426614174000", "19.99", "EUR"}
			published, err := client.Publish(ctx, invoiceType.Message(payload, options...))
			if err != nil {
				return nil, err
			}
			all = append(all, published)
		}
		return all, nil
	case "single":
		published, err := client.Publish(ctx, vez.NewMessage(order.Queue, order.Payloads[0], options...))
		return []vez.Published{published}, err
	case "batch", "json":
		var messages []vez.Message
		for _, text := range order.Payloads {
			var payload any = text
			if order.How == "json" {
				payload = document{text}
			}
			messages = append(messages, vez.NewMessage(order.Queue, payload))
		}
		return client.PublishAll(ctx, messages, options...)
	}
	var results []*vez.Result
	var buffer []byte
	for i, payload := range order.Payloads {
		buffer = append(buffer[:0], payload...)
		if order.How == "reuse" {
			order.Headers["index"] = strconv.Itoa(i)
		}
		result, err := client.Send(ctx, vez.NewMessage(order.Queue, buffer, options...))
		if err != nil {
			return nil, err
		}
		results = append(results, result)
		if order.How == "reuse" {
			copy(buffer, make([]byte, len(buffer)))
			order.Headers["index"] = "overwritten"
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

// execute runs any command except consume, and returns its event.
func execute(ctx context.Context, client *vez.Client, order command) (event, error) {
	given := order.Settings
	var target vez.Handle = vez.Key{Queue: order.Queue, Tenant: order.Tenant, UniqueKey: order.UniqueKey}
	if order.Handle {
		target = last
	} else if order.ID != "" {
		target = vez.JobID{Queue: order.Queue, Tenant: order.Tenant, ID: order.ID}
	}
	switch order.Do {
	case "declare_queue":
		for i := range given.RetryDelaysMs {
			given.RetryDelaysMs[i] *= time.Millisecond
		}
		return event{"declared": order.Queue}, client.DeclareQueue(ctx, order.Queue, vez.Settings{
			VisibilityTimeout: given.VisibilityTimeoutMs * time.Millisecond,
			Timeout:           given.TimeoutMs * time.Millisecond,
			MaxAttempts:       given.MaxAttempts,
			RetryDelays:       given.RetryDelaysMs,
			SharedLimits:      given.SharedLimits,
			PerTenant:         given.PerTenant,
			PerLane:           given.PerLane,
		})
	case "declare_tenant":
		tenant := vez.TenantSettings{Concurrency: given.Concurrency, Weight: given.Weight}
		return event{"declared": order.Tenant}, client.DeclareTenant(ctx, order.Queue, order.Tenant, tenant)
	case "declare_limit":
		limit := vez.LimitSettings{Concurrency: given.Concurrency}
		return event{"declared": order.Limit}, client.DeclareLimit(ctx, order.Limit, limit)
	case "relay":
		var relayed []string
		for _, payload := range order.Payloads {
			relayed = append(relayed, relay(ctx, payload))
		}
		return event{"relayed": relayed}, nil
	case "health":
		return event{"health": "OK"}, client.Health()
	case "batch":
		return runBatch(ctx, client, order)
	case "lookup":
		status, err := client.Lookup(ctx, target, order.WaitMs*time.Millisecond)
		return event{
			"state": status.State, "error": status.Error, "result": decoded(status.Result),
			"progress": decoded(status.Progress), "cron": status.Cron, "counts": textOf(status.Counts),
		}, err
	case "cancel":
		result, err := client.Cancel(ctx, target)
		return event{"cancelled": result}, err
	case "cancel_all":
		count, err := client.CancelAll(ctx, order.Queue, order.Tenant)
		return event{"cancelled_all": count}, err
	case "stop_job":
		request := &vezpb.StopJobRequest{Queue: order.Queue, MessageId: order.ID, Drop: order.Drop}
		_, err := client.Admin().StopJob(ctx, request)
		return event{"stopping": order.ID}, err
	case "declare_schedules":
		var schedules []vez.Message
		for _, each := range order.Members {
			schedules = append(schedules, vez.NewMessage(each.Queue, each.Payload, optionsOf(each.Headers)...))
		}
		if order.Force {
			return event{"declared": order.Queue}, client.ForceSchedules(ctx, order.Queue, schedules)
		}
		return event{"declared": order.Queue}, client.DeclareSchedules(ctx, order.Queue, schedules)
	case "retry":
		response, err := client.Admin().RetryMessages(ctx, &vezpb.RetryMessagesRequest{Queue: order.Queue, Tenant: &order.Tenant})
		return event{"retried": response.Retried}, err
	case "list_schedules":
		page, err := client.Admin().PeekMessages(ctx, &vezpb.PeekMessagesRequest{
			Queue: order.Queue, Tenant: &order.Tenant, State: vezpb.MessageState_MESSAGE_STATE_RECURRING,
		})
		keys := []string{}
		for _, each := range page.Messages {
			keys = append(keys, each.UniqueKey)
		}
		return event{"schedules": keys}, err
	}
	all, err := publish(ctx, client, order)
	if err != nil {
		return nil, err
	}
	var ids, keys, statuses []string
	for _, last = range all {
		ids = append(ids, last.ID)
		keys = append(keys, last.UniqueKey)
		statuses = append(statuses, string(last.Status))
	}
	return event{"published": ids, "statuses": statuses, "unique_keys": keys}, nil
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
		Timeout:            millis(os.Getenv("DRIVER_TIMEOUT_MS")),
		ShutdownTimeout:    millis(os.Getenv("DRIVER_SHUTDOWN_MS")),
		DisableIdempotency: os.Getenv("DRIVER_IDEMPOTENT") == "false",
		Headers:            inject,
		Middleware:         []vez.Middleware{extract},
		OnOutcome:          report,
	})
	if err != nil {
		log.Fatal(err)
	}
	ctx, cancel := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer cancel()
	var consumers sync.WaitGroup
	var status atomic.Int32
	go func() {
		lines := bufio.NewScanner(os.Stdin)
		lines.Buffer(nil, 64<<20)
		for lines.Scan() {
			var order command
			if err := json.Unmarshal(lines.Bytes(), &order); err != nil {
				log.Fatal(err)
			}
			if order.Do == "consume" {
				var handler vez.Handler = vez.Returning(handleUntyped)
				if order.Typed {
					handler = vez.Route(invoiceType.Handler(vez.WithResult(handleInvoice)),
						paymentType.Handler(handleWithoutFields), reminderType.Handler(handleWithoutFields))
				}
				consumers.Add(1)
				go func() {
					defer consumers.Done()
					if err := client.Consume(ctx, order.Queue, order.Concurrency, handler); err != nil {
						say(event{"ended": reason(err)})
						status.Store(1)
						cancel()
					}
				}()
			} else if answer, err := execute(ctx, client, order); err != nil {
				say(event{"rejected": reason(err)})
			} else {
				say(answer)
			}
		}
		os.Exit(1) // The test has ended.
	}()
	<-ctx.Done()
	consumers.Wait()
	client.Close()
	os.Exit(int(status.Load()))
}
