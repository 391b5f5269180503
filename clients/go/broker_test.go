package vez_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"example.com/vez"
	"example.com/vez/veztest"
)

// patience is how long a test waits for something that should happen.
const patience = time.Minute

var (
	broker     *veztest.Broker
	logged     syncBuffer
	queues     int32
	background = context.Background()
)

// TestMain starts the broker of all tests, with the lowest limit on the size of a request.
func TestMain(m *testing.M) {
	var err error
	if broker, err = veztest.Start("--set", "server.max_message_bytes=65536"); err != nil {
		log.Fatal(err)
	}
	defer broker.Close()
	os.Setenv("VEZ_ADDR", broker.Address) // for the examples
	log.SetOutput(&logged)
	m.Run()
}

type syncBuffer struct {
	mutex  sync.Mutex
	buffer bytes.Buffer
}

func (b *syncBuffer) Write(text []byte) (int, error) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	return b.buffer.Write(text)
}

func (b *syncBuffer) String() string {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	return b.buffer.String()
}

// warnings counts the logged lines that contain both texts.
func warnings(first, second string) (count int) {
	for _, line := range strings.Split(logged.String(), "\n") {
		if strings.Contains(line, first) && strings.Contains(line, second) {
			count++
		}
	}
	return count
}

type object map[string]interface{}

// call uses the broker's JSON API.
func call(method string, request object, response interface{}) error {
	body, _ := json.Marshal(request)
	answer, err := http.Post(broker.Console+"/api/"+method, "application/json", bytes.NewReader(body))
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	if body, _ = io.ReadAll(answer.Body); answer.StatusCode != http.StatusOK {
		return errors.New(string(body))
	} else if response == nil {
		return nil
	}
	return json.Unmarshal(body, response)
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// isLate reports a response time above the limit, but only with RESPONSE_TIMES=1, because a busy machine can exceed any limit.
func isLate(start time.Time, limit time.Duration) bool {
	return os.Getenv("RESPONSE_TIMES") != "" && time.Since(start) > limit
}

func holdsSoon(condition func() bool) bool {
	for end := time.Now().Add(patience); time.Now().Before(end); time.Sleep(10 * time.Millisecond) {
		if condition() {
			return true
		}
	}
	return false
}

func await(t testing.TB, what string, condition func() bool) {
	t.Helper()
	if !holdsSoon(condition) {
		t.Fatalf("Expected %s. The log:\n%s", what, logged.String())
	}
}

func next[T any](t testing.TB, channel <-chan T) (value T) {
	t.Helper()
	select {
	case value = <-channel:
	case <-time.After(patience):
		t.Fatalf("Expected a %T. The log:\n%s", value, logged.String())
	}
	return value
}

func queueName() string {
	return fmt.Sprintf("queue-%d-", atomic.AddInt32(&queues, 1))
}

// createQueue creates a queue whose messages are dead letters after one failed attempt.
func createQueue(t testing.TB, name string) {
	must(t, broker.Client.DeclareQueue(background, name, vez.Settings{MaxAttempts: vez.Int(1)}))
}

func newQueue(t testing.TB) string {
	name := queueName()
	createQueue(t, name)
	return name
}

// stats returns the number of messages that wait in a queue, and that are leased.
func stats(t testing.TB, queue string) (pending, leased int) {
	var response struct {
		Depth    int `json:",string"`
		InFlight int `json:",string"`
	}
	must(t, call("fila.v1.FilaAdmin/GetStats", object{"queue": queue}, &response))
	return response.Depth, response.InFlight
}

func awaitDepth(t testing.TB, queue string, depth int) {
	t.Helper()
	await(t, fmt.Sprint(depth, " messages in ", queue), func() bool {
		pending, leased := stats(t, queue)
		return pending == depth && leased == 0
	})
}

func newClient(t testing.TB, options vez.Options) *vez.Client {
	if options.Address == "" {
		options.Address = broker.Address
	}
	client, err := vez.NewClient(options)
	must(t, err)
	t.Cleanup(client.Close)
	return client
}

func publish(t testing.TB, client *vez.Client, queue, payload string) string {
	t.Helper()
	published, err := client.Publish(background, vez.NewMessage(queue, payload))
	must(t, err)
	return published.ID
}

// consume starts a worker. It returns how to stop it, and what Consume returns.
func consume(t testing.TB, client *vez.Client, queue string, concurrency int, handle vez.HandlerFunc) (func(), <-chan error) {
	ctx, stop := context.WithCancel(background)
	t.Cleanup(stop)
	ended := make(chan error, 1)
	go func() { ended <- client.Consume(ctx, queue, concurrency, handle) }()
	return stop, ended
}

// receive starts a worker that passes on its jobs.
func receive(t testing.TB, client *vez.Client, queue string) <-chan *vez.Job {
	jobs := make(chan *vez.Job, 1_000)
	consume(t, client, queue, 1, func(_ context.Context, job *vez.Job) error {
		jobs <- job
		return nil
	})
	return jobs
}

// proxy forwards connections to the broker.
type proxy struct {
	address     string
	isSilent    atomic.Bool // Whether the broker's answers are dropped.
	mutex       sync.Mutex
	connections []*net.TCPConn
	accepted    int
}

func newProxy(t testing.TB) *proxy {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	p := &proxy{address: listener.Addr().String()}
	t.Cleanup(func() {
		listener.Close()
		p.reset()
	})
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			p.mutex.Lock()
			p.connections = append(p.connections, client.(*net.TCPConn))
			p.accepted++
			p.mutex.Unlock()
			go p.forward(client)
		}
	}()
	return p
}

func (p *proxy) forward(client net.Conn) {
	broker, err := net.Dial("tcp", strings.TrimPrefix(broker.Address, "http://"))
	if err != nil {
		return
	}
	defer broker.Close()
	go func() {
		buffer := make([]byte, 32*1024)
		for count, err := broker.Read(buffer); err == nil; count, err = broker.Read(buffer) {
			if !p.isSilent.Load() {
				client.Write(buffer[:count])
			}
		}
	}()
	io.Copy(broker, client)
}

// reset breaks all connections, and returns how many there have been so far.
func (p *proxy) reset() int {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	for _, connection := range p.connections {
		connection.SetLinger(0)
		connection.Close()
	}
	p.connections = nil
	return p.accepted
}
