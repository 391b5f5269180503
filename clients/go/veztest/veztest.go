// Package veztest provides test helpers. Run calls a handler without a broker, and NewBroker starts a real
// broker for one test.
package veztest

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"example.com/vez"
	"example.com/vez/internal/drain"
	"example.com/vez/vezpb"
)

const (
	startTime = time.Minute
	drainTime = time.Minute
)

// HandlerResult describes how a handler ended.
type HandlerResult struct {
	// Verdict is what becomes of the message: vez.KindAck after nil, vez.KindRetry after an ordinary error, and otherwise the
	// kind of the handler's verdict. A failure that uses the job type's last attempt is vez.KindPermanent.
	Verdict vez.VerdictKind

	// Duration and Limit are the arguments of the verdict.
	Duration time.Duration
	Limit    string

	// Err is what the handler has returned.
	Err error

	// Used is what the handler has reported in Job.Used.
	Used map[string]uint64

	// Result is the value of a handler from vez.Returning, and Progress the last value of Job.SetProgress.
	Result, Progress json.RawMessage

	// Published contains the messages of Job.Chain and Job.Batch, as the jobs of their handlers. It is empty after a failure.
	Published []*vez.Job
}

// Run calls a handler with the first delivery of a message, without a broker. The message is encoded as
// Client.Publish does, and the test fails if it is invalid, or if the handler declines it. To set the attempts or counts, to end
// the context or to expect a decline, create the job with vez.NewJob and call Handle yourself.
func Run(t testing.TB, handler vez.Handler, message vez.Message) HandlerResult {
	t.Helper()
	job, err := vez.NewJob(message)
	if err != nil {
		t.Fatal(err)
	}
	result := HandlerResult{Verdict: vez.KindAck, Err: handler.Handle(context.Background(), job)}
	result.Used, result.Progress = job.Used, job.Progress()
	if published, value, err := job.Effects(); result.Err == nil && err == nil {
		result.Published, result.Result = published, value
	} else if result.Err == nil {
		result.Err = err
	}
	if isDecline(result.Err) {
		t.Fatalf("The job was declined: %v", result.Err)
	}
	var verdict *vez.Verdict
	errors.As(result.Err, &verdict)
	if result.Err != nil && job.IsLastAttempt && verdict.Counts() {
		result.Verdict = vez.KindPermanent
	} else if verdict != nil {
		result.Verdict, result.Duration, result.Limit = verdict.Kind, verdict.Duration, verdict.Limit
	} else if result.Err != nil {
		result.Verdict = vez.KindRetry
	}
	return result
}

func isDecline(err error) bool {
	var verdict *vez.Verdict
	return errors.As(err, &verdict) && verdict != nil && verdict.Kind == vez.KindDecline
}

// Broker is an empty broker on free local ports. It never outlives the test process.
type Broker struct {
	// Address is for vez.Options.
	Address string

	// Console is the URL of the web console and the JSON API.
	Console string

	// Client is connected to the broker.
	Client *vez.Client

	process *exec.Cmd
}

// NewBroker starts a broker, and closes it when the test ends. The test fails if Start does.
func NewBroker(t testing.TB, arguments ...string) *Broker {
	t.Helper()
	broker, err := Start(arguments...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(broker.Close)
	return broker
}

// Start runs "vez server --temporary" with further arguments, and waits until the broker accepts calls. That takes about a
// second, so call it in TestMain if many tests can share one broker. The command is the value of the environment variable
// VEZ, or else vez on the PATH. Start returns an error if there is none, or if the broker does not start within a minute.
func Start(arguments ...string) (*Broker, error) {
	command := os.Getenv("VEZ")
	if command == "" {
		command = "vez"
	}
	process := exec.Command(command, append([]string{"server", "--temporary"}, arguments...)...)
	process.Stderr = os.Stderr
	output, err := process.StdoutPipe()
	if err == nil {
		err = process.Start()
	}
	if err != nil {
		return nil, fmt.Errorf("cannot start a broker: %w. Install Vez as described in its docs/getting-started/installation.md, "+
			"or set VEZ to the path of the vez script in its source tree", err)
	}
	broker := &Broker{process: process}
	timeout := time.AfterFunc(startTime, func() { process.Process.Kill() })
	defer timeout.Stop()
	for lines := bufio.NewScanner(output); broker.Console == "" && lines.Scan(); {
		switch name, value, _ := strings.Cut(lines.Text(), ": "); name {
		case "address":
			broker.Address = value
		case "console":
			broker.Console = value
		}
	}
	if broker.Console == "" {
		return nil, fmt.Errorf("%s did not start a broker; see its standard error: %v", command, process.Wait())
	}
	if broker.Client, err = vez.NewClient(vez.Options{Address: broker.Address}); err != nil {
		broker.stop()
		return nil, err
	}
	return broker, nil
}

// Close stops the broker, which removes its data.
func (b *Broker) Close() {
	b.Client.Close()
	b.stop()
}

func (b *Broker) stop() {
	if b.process.Process.Signal(syscall.SIGTERM) != nil {
		b.process.Process.Kill() // Windows has no signals.
	}
	b.process.Wait()
}

// Drain processes the jobs of a queue one after the other until none can start now, and returns their number. It does not
// wait for delays, retries, rates or pauses. The test fails if the queue does not exist, if the handler declines a job, or if
// the queue is not drained after a minute.
func (b *Broker) Drain(t testing.TB, queue string, handler vez.Handler) int {
	t.Helper()
	ctx, stop := context.WithTimeout(context.Background(), drainTime)
	defer stop()
	counted := &counting{Handler: vez.Route(handler), stop: stop}
	ended := make(chan error, 1)
	go func() {
		defer stop()
		ended <- b.Client.Consume(context.WithValue(ctx, drain.Key{}, true), queue, 1, counted)
	}()
	hasWork, err := b.hasWork(queue)
	for ; hasWork && ctx.Err() == nil; hasWork, err = b.hasWork(queue) {
		time.Sleep(10 * time.Millisecond)
	}
	stop()
	if failure := <-ended; err == nil {
		err = failure
	}
	if declined := counted.declined.Load(); declined != nil {
		t.Fatalf("A job of queue %s was declined: %v", queue, *declined)
	} else if err != nil {
		t.Fatalf("Cannot drain queue %s: %v", queue, err)
	} else if hasWork {
		t.Fatalf("Queue %s still has work after %s and %d jobs", queue, drainTime, counted.jobs.Load())
	}
	return int(counted.jobs.Load())
}

// counting counts the jobs of a handler, and stops its consumer at the first decline.
type counting struct {
	vez.Handler
	stop     func()
	jobs     atomic.Int64
	declined atomic.Pointer[error]
}

func (c *counting) Handle(ctx context.Context, job *vez.Job) error {
	c.jobs.Add(1)
	err := c.Handler.Handle(ctx, job)
	if isDecline(err) {
		c.declined.Store(&err)
		c.stop()
	}
	return err
}

// hasWork returns whether a job is running or could start. It avoids the JSON API, because tests often mock net/http.
func (b *Broker) hasWork(queue string) (bool, error) {
	explanation, err := b.Client.Admin().Explain(context.Background(), &vezpb.ExplainRequest{Queue: queue})
	return explanation.GetWorkersWanted() > 0, err
}
