package vez_test

import (
	"context"
	"encoding/json"
	"math"
	"math/big"
	"net"
	"testing"
	"time"

	"example.com/vez"
)

// The rules that all languages share are in clients/conformance/payloads.txt.

// sent returns the JSON of a payload, or the error.
func sent[T any](payload T) string {
	job, err := vez.NewJob(vez.JobType[T]{Name: "t", Queue: "q"}.Message(payload))
	if err != nil {
		return err.Error()
	}
	return string(job.Payload)
}

// received returns the JSON of what a handler gets, or the error.
func received[T any](encoded string) (text string) {
	handler := vez.JobType[T]{Name: "t", Queue: "q"}.Handler(func(_ context.Context, _ *vez.Job, payload T) error {
		text = sent(payload)
		return nil
	})
	if err := handler.Handle(background, &vez.Job{Type: "t", Payload: []byte(encoded)}); err != nil {
		return err.Error()
	}
	return text
}

type box[T any] struct {
	V T `json:"v"`
}

type redacted string

func (redacted) MarshalText() ([]byte, error) { return []byte("***"), nil }

func TestNilSlicesAndMapsAreSentAsEmptyOnes(t *testing.T) {
	type lists struct {
		box[[]int]
		Map      map[string][]int
		Pointer  *box[[]byte]
		Any      any
		Nested   [][]int
		Omitted  []int `json:",omitempty"`
		Optional *[]int
		Raw      json.RawMessage
	}
	given := lists{Map: map[string][]int{"a": nil}, Pointer: &box[[]byte]{}, Any: map[string]int(nil), Nested: [][]int{nil}}
	assertContains(t, sent(given), `{"v":[],"Map":{"a":[]},"Pointer":{"v":""},"Any":{},"Nested":[[]],"Optional":null,"Raw":null}`)
	if given.Map["a"] != nil || given.Pointer.V != nil || given.Nested[0] != nil {
		t.Errorf("The caller's payload has changed: %#v", given)
	}
	assertContains(t, sent([]int(nil)), "[]")
}

func TestPayloadIsSentExactlyOrRejected(t *testing.T) {
	type hidden struct {
		ID     int
		dryRun bool
		Secret string `json:"-"`
	}
	type event struct {
		time.Time // Embedding promotes its MarshalJSON to the struct.
		Name      string
	}
	for _, each := range [][2]string{
		{sent(hidden{ID: 1}), `{"ID":1}`},
		{sent(hidden{dryRun: true}), "payload.dryRun would be lost"},
		{sent(hidden{Secret: "a"}), "payload.Secret would be lost"},
		{sent(event{time.Now(), "a"}), "payload.Name would arrive with another value"},
		{sent(box[redacted]{"a"}), "payload.v would arrive with another value"},
		{sent(box[[]string]{[]string{"\xff"}}), "payload.v[0] must be valid UTF-8"},
		{sent(box[map[string]int]{map[string]int{"\xff": 1}}), "payload.v would arrive with other keys"},
		{sent(box[float64]{math.NaN()}), "payload.v must be a finite number"},
		{sent(box[any]{int64(1<<53 + 1)}), "payload.v would be rounded"},
		{sent(box[any]{time.Now()}), "payload.v is a time.Time, but would arrive as a string"},
		{sent(box[any]{[]byte("a")}), "payload.v is a []uint8, but would arrive as a string"},
		{sent(box[any]{map[int]int{1: 1}}), "payload.v would arrive with other keys"},
		{sent(box[any]{map[string]any{"a": []int{1}, "b": float32(0.1), "c": true}}), `{"v":{"a":[1],"b":0.1,"c":true}}`},
		{sent(box[time.Time]{time.Now()}), `{"v":"2`},
		{sent(box[*big.Int]{new(big.Int).Lsh(big.NewInt(1), 64)}), `{"v":18446744073709551616}`},
		{sent(box[net.IP]{net.IP{127, 0, 0, 1}}), `{"v":"127.0.0.1"}`},
		{sent(box[json.RawMessage]{json.RawMessage(`[ 1e999 ]`)}), `{"v":[1e999]}`},
	} {
		assertContains(t, each[0], each[1])
	}
}

func TestPayloadIsReceivedExactlyOrDeclined(t *testing.T) {
	type order struct {
		*box[int]
		ID     int64 `json:"id,string"`
		Copies int   `json:"copies,omitempty"`
		Note   *string
	}
	for _, each := range [][2]string{
		{received[box[int]](`{"renamed":1}`), "payload.v is missing"},
		{received[struct{ box[int] }](`{}`), "payload.v is missing"},
		{received[order](`{"id":"9007199254740993"}`), `{"id":"9007199254740993","Note":null}`},
		{received[order](` { "new" : [{"a":"\"}"}], "id":"1", "copies":null, "note":"a" } `), `{"id":"1","Note":"a"}`},
		{received[order](`{"id":1}`), "payload.id must be a string"},
		{received[box[[2]int]](`{"v":[1,2,3]}`), "payload.v must have 2 elements"},
		{received[box[float32]](`{"v":16777217}`), "payload.v would be rounded"},
		{received[map[string]any](`{"a":[9007199254740993]}`), "payload.*[0] would be rounded"},
		{received[box[string]]("{\"v\":\"\xff\"}"), "payload.v must be valid Unicode"},
	} {
		assertContains(t, each[0], each[1])
	}
	assertContains(t, (&vez.Job{Payload: []byte(`{}`)}).JSON(&box[int]{}), "payload.v is missing")
}

func FuzzAnyPayloadIsHandledOrDeclined(f *testing.F) {
	f.Add(`{"v":{"a":[1,"\ud83d\ude00",{"b":null}]},"w":-1e3}`)
	f.Fuzz(func(t *testing.T, encoded string) {
		if text := received[box[map[string][]any]](encoded); json.Valid([]byte(text)) && !json.Valid([]byte(encoded)) {
			t.Errorf("Accepted %q", encoded)
		}
	})
}
