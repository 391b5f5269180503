package vez_test

import (
	"bytes"
	"context"
	"errors"
	"math/rand"
	"reflect"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"example.com/vez"
)

// FuzzMessages checks that a message arrives unchanged or is rejected, and that one worker handles all of them, whatever
// its handler returns and reports. "go test" runs 300 random inputs.
func FuzzMessages(f *testing.F) {
	random := rand.New(rand.NewSource(1))
	pieces := []string{"a", "tenant", " ", "\x00", "\n", "%s", "é", "€", "😀", "\ufffd"}
	text := func() (result string) {
		for random.Intn(3) > 0 {
			result += pieces[random.Intn(len(pieces))]
		}
		switch random.Intn(25) {
		case 0:
			return result + "\xed\xa0\xbd"
		case 1:
			return strings.Repeat(result, 1<<random.Intn(16))
		}
		return result
	}
	for i := 0; i < 300; i++ {
		payload := make([]byte, random.Intn(1<<random.Intn(18)))
		random.Read(payload)
		number := func() int64 { return (random.Int63() - 1<<60) >> random.Intn(80) }
		f.Add(payload, text(), text(), text(), text(), number(), number(), text(), text(), uint64(number()))
	}

	queue, client := newQueue(f), newClient(f, vez.Options{})
	jobs, handlers := make(chan vez.Job, 1), make(chan func(*vez.Job) error, 1)
	consume(f, client, queue, 1, func(_ context.Context, job *vez.Job) error {
		jobs <- *job
		return (<-handlers)(job)
	})
	f.Fuzz(func(t *testing.T, payload []byte, header, value, key, name string, delay, ttl int64, failure, used string, amount uint64) {
		headers, due, life := map[string]string{header: value}, time.Duration(delay), time.Duration(ttl)
		// The test neither waits for long delays, nor races with short lives.
		if year := 365 * 24 * time.Hour; due > 0 && due < 11*year {
			due = time.Millisecond + due%time.Millisecond
		}
		if life > 0 && life < time.Hour {
			life += time.Hour
		}
		var onConflict vez.Option
		if name != "" { // The previous job may still hold the key.
			onConflict = vez.OnConflict(vez.Replace)
		}
		published, err := client.Publish(background, vez.NewMessage(queue, payload,
			vez.Headers(headers), vez.IdempotencyKey(key), vez.UniqueKey(name), onConflict, vez.Delay(due), vez.TTL(life)))
		if err != nil {
			texts := header + " " + value + " " + key + " " + name
			isPlain := utf8.ValidString(texts) && len(texts) < 100 && header != "" && len(payload) < 50_000
			if reason(err) != "INVALID_ARGUMENT" || isPlain && ttl >= 0 && ttl < 1<<57 && delay < 1<<57 {
				t.Fatalf("Expected that only an invalid message is rejected, but got %v", err)
			}
			return
		}
		if published.Status == vez.Duplicate {
			return
		}
		handlers <- func(job *vez.Job) error {
			job.Used = map[string]uint64{used: amount}
			if failure != "" {
				return errors.New(failure)
			}
			return nil
		}
		job := next(t, jobs)
		if job.ID != published.ID || !bytes.Equal(job.Payload, payload) || !reflect.DeepEqual(job.Headers, headers) {
			t.Fatalf("Expected %s with %q, but got %s with %q", published.ID, headers, job.ID, job.Headers)
		}
	})
	awaitDepth(f, queue, 0)
}
