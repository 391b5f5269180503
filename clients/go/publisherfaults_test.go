package vez_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"example.com/vez"
	"example.com/vez/vezpb"
)

const backlogFull, outcomeUnknown, invalidArgument = "TENANT_BACKLOG_FULL", "OUTCOME_UNKNOWN", "INVALID_ARGUMENT"

var faultyTenants = []string{"acme", "zenith"}

// faultyBroker fills backlogs and loses answers at random. It validates retry keys and recognizes retries as the real broker
// does. The ID of a message is its payload.
type faultyBroker struct {
	lookups chan bool // They are never answered.

	mutex       sync.Mutex
	random      *rand.Rand
	faultsLeft  int
	room        map[string]int    // By tenant.
	seen        map[string]string // IDs by retry key and position.
	stored      map[string]bool   // By retry key and position.
	delayed     []func()          // Requests that are executed after their stream has ended.
	accepted    []string
	violations  []*vezpb.RetryKey
	isCancelled map[string]bool // By the ID of a closed batch.
}

func newFaultyBroker(t *testing.T, seed uint64) (*faultyBroker, *vez.Client) {
	b := &faultyBroker{
		lookups: make(chan bool, 1), random: rand.New(rand.NewPCG(seed, 0)), faultsLeft: 6,
		room: map[string]int{}, seen: map[string]string{}, stored: map[string]bool{}, isCancelled: map[string]bool{},
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	server := grpc.NewServer(grpc.UnknownServiceHandler(b.serve))
	go server.Serve(listener)
	t.Cleanup(server.Stop)
	return b, newClient(t, vez.Options{Address: listener.Addr().String()})
}

func (b *faultyBroker) serve(_ any, stream grpc.ServerStream) error {
	switch method, _ := grpc.MethodFromServerStream(stream); method {
	case "/vez.v1.VezService/Lookup":
		b.lookups <- true
		<-stream.Context().Done()
		return stream.Context().Err()
	case "/vez.v1.VezService/CloseBatch":
		request := &vezpb.CloseBatchRequest{}
		err := stream.RecvMsg(request)
		b.mutex.Lock()
		defer b.mutex.Unlock()
		b.isCancelled[request.Batch.GetMessageId()] = request.Cancel
		return errors.Join(err, stream.SendMsg(&vezpb.CloseBatchResponse{}))
	}
	err := stream.SendHeader(metadata.Pairs("vez-max-message-bytes", "65536"))
	for err == nil {
		request := &vezpb.PublishRequest{}
		if err = stream.RecvMsg(request); err != nil {
			break
		}
		response := b.answer(request)
		if response == nil {
			return status.Error(codes.Unavailable, "the connection broke")
		}
		err = stream.SendMsg(response)
	}
	return err
}

func (b *faultyBroker) answer(request *vezpb.PublishRequest) *vezpb.PublishResponse {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	time.Sleep(time.Duration(b.random.IntN(20)) * time.Millisecond) // Meanwhile, the messages of several callers gather.
	slots, isValid := b.slotsOf(request)
	if !isValid {
		b.violations = append(b.violations, request.Retry)
		return &vezpb.PublishResponse{Failure: &vezpb.Failure{Code: 3, Reason: invalidArgument}}
	}
	for _, tenant := range faultyTenants { // A worker makes room.
		b.room[tenant] = min(8, b.room[tenant]+b.random.IntN(8))
	}
	if len(b.delayed) > 0 && b.random.IntN(3) == 0 {
		b.delayed[0]()
		b.delayed = b.delayed[1:]
	}
	response := &vezpb.PublishResponse{}
	execute := func() {
		for i, message := range request.Messages {
			response.Results = append(response.Results, b.store(slots[i], message))
		}
	}
	if b.faultsLeft == 0 || b.random.IntN(3) > 0 {
		execute()
		return response
	}
	b.faultsLeft--
	switch b.random.IntN(3) {
	case 0:
		execute()
	case 1:
		b.delayed = append(b.delayed, execute)
	}
	if b.random.IntN(2) == 0 {
		return nil
	}
	return &vezpb.PublishResponse{Failure: &vezpb.Failure{Code: 14, Reason: outcomeUnknown}}
}

// slotsOf returns the retry key and position of each message.
func (b *faultyBroker) slotsOf(request *vezpb.PublishRequest) (slots []string, isValid bool) {
	retry, previous := request.Retry, -1
	if retry.GetKey() == "" || retry.WindowMs < 1 || retry.WindowMs > 3_600_000 ||
		len(retry.Positions) > 0 && len(retry.Positions) != len(request.Messages) {
		return nil, false
	}
	for position, message := range request.Messages {
		if len(retry.Positions) > 0 {
			position = int(retry.Positions[position])
		}
		slot := fmt.Sprint(retry.Key, "/", position)
		if id, isSeen := b.seen[slot]; position <= previous || position >= 1_024 || isSeen && id != string(message.Payload) {
			return nil, false
		}
		slots, b.seen[slot], previous = append(slots, slot), string(message.Payload), position
	}
	return slots, true
}

func (b *faultyBroker) store(slot string, message *vezpb.NewMessage) *vezpb.PublishResult {
	id := string(message.Payload)
	if !b.stored[slot] {
		if strings.HasSuffix(id, "invalid") {
			return &vezpb.PublishResult{Result: &vezpb.PublishResult_Failure{Failure: &vezpb.Failure{Code: 3, Reason: invalidArgument}}}
		}
		if message.BatchTimeoutMs == 0 {
			if b.room[message.Tenant] == 0 {
				full := &vezpb.Failure{Code: 8, Reason: backlogFull, RetryAfterMs: 100}
				return &vezpb.PublishResult{Result: &vezpb.PublishResult_Failure{Failure: full}}
			}
			b.room[message.Tenant]--
		}
		b.stored[slot], b.accepted = true, append(b.accepted, id)
	}
	return &vezpb.PublishResult{
		Result: &vezpb.PublishResult_MessageId{MessageId: id}, Status: vezpb.PublishStatus_PUBLISH_STATUS_CREATED, UniqueKey: message.UniqueKey,
	}
}

func TestEachMessageIsAcceptedOnceOrItsCallerGetsTheError(t *testing.T) {
	var runs sync.WaitGroup
	for seed := range uint64(60) { // They mostly wait, so t.Parallel would run too few at a time.
		runs.Add(1)
		go func() {
			defer runs.Done()
			t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) { publishWithFaults(t, seed) })
		}()
	}
	runs.Wait()
}

func publishWithFaults(t *testing.T, seed uint64) {
	faulty, client := newFaultyBroker(t, seed)
	random := rand.New(rand.NewPCG(seed, 1))
	messageOf := func(id string) vez.Message { return vez.NewMessage("q", id, vez.Tenant(faultyTenants[random.IntN(2)])) }
	batches, ended := map[string][]string{}, map[string]chan error{}
	for _, name := range []string{"a", "b", "c", "d"} {
		var members []string
		for row := range 5 + random.IntN(20) {
			members = append(members, fmt.Sprint(name, "/", row))
		}
		if name == "d" {
			members = slices.Insert(members, random.IntN(5), "d/invalid")
		}
		followUp, done := messageOf(name), make(chan error, 1)
		batches[name], ended[name] = members, done
		go func() {
			_, err := client.Batch(background, followUp, func(batch *vez.Batch) error {
				for _, member := range members {
					batch.Publish(vez.NewMessage("q", member))
				}
				return nil
			})
			done <- err
		}()
	}
	var sent []*vez.Result
	for i := range 20 {
		result, err := client.Send(background, messageOf(fmt.Sprint(i)))
		must(t, err)
		if sent = append(sent, result); random.IntN(3) == 0 {
			result.Get(background)
		}
	}
	errs := map[string]error{}
	for name, done := range ended {
		errs[name] = next(t, done)
	}
	client.Close()

	faulty.mutex.Lock()
	defer faulty.mutex.Unlock()
	if len(faulty.violations) > 0 {
		t.Fatalf("Invalid retry keys: %v", faulty.violations)
	}
	for i, id := range faulty.accepted {
		if slices.Contains(faulty.accepted[:i], id) {
			t.Errorf("%s was accepted twice", id)
		}
	}
	for _, name := range []string{"a", "b", "c"} {
		own := slices.DeleteFunc(slices.Clone(faulty.accepted), func(id string) bool { return !strings.HasPrefix(id, name) })
		if errs[name] != nil || !slices.Equal(own, append([]string{name}, batches[name]...)) {
			t.Errorf("Batch %s ended with %v, and the broker has %v", name, errs[name], own)
		}
	}
	if why := reason(errs["d"]); why != invalidArgument && why != outcomeUnknown {
		t.Errorf("The batch with an invalid member ended with %v", errs["d"])
	}
	if !maps.Equal(faulty.isCancelled, map[string]bool{"a": false, "b": false, "c": false, "d": true}) {
		t.Errorf("Cancelled batches: %v", faulty.isCancelled)
	}
	for i, result := range sent {
		published, err := result.Get(background)
		isAccepted := slices.Contains(faulty.accepted, fmt.Sprint(i))
		if reason(err) != outcomeUnknown && (isAccepted && published.ID != fmt.Sprint(i) || !isAccepted && reason(err) != backlogFull) {
			t.Errorf("Message %d (accepted: %t) ended with %+v and %v", i, isAccepted, published, err)
		}
	}
}

func TestCloseEndsAWaitingLookup(t *testing.T) {
	faulty, client := newFaultyBroker(t, 0)
	ctx, cancel := context.WithCancel(background)
	defer cancel()
	ended := make(chan error, 1)
	go func() {
		_, err := client.Lookup(ctx, vez.Key{Queue: "q", UniqueKey: "k"}, time.Hour)
		ended <- err
	}()
	next(t, faulty.lookups)
	go client.Close()
	if err := next(t, ended); !errors.Is(err, vez.ErrClosed) {
		t.Errorf("Got %v", err)
	}
}
