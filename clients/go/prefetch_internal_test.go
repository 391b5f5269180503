package vez

import (
	"context"
	"sync"
	"testing"
	"time"

	proto "example.com/vez/vezpb"
)

func TestPrefetchesRecentWorkOnlyIfJobsAreShort(t *testing.T) {
	for _, each := range []struct{ jobMs, jobs, laterMs, wanted int }{
		{9, 0, 0, 0}, {9, 1, 0, 0}, {9, 20, 0, 19}, {9, 1_000, 0, 256}, {11, 20, 0, 0}, {9, 20, 11, 0},
	} {
		p, now := prefetch{}, time.Now()
		p.answered(time.Millisecond)
		for i := 0; i < each.jobs; i++ {
			p.succeeded(time.Duration(each.jobMs)*time.Millisecond, now)
		}
		if wanted := p.wanted(now.Add(time.Duration(each.laterMs) * time.Millisecond)); wanted != each.wanted {
			t.Errorf("Expected %+v, but got %d", each, wanted)
		}
	}
}

// withPrefetched returns a consumer without a stream or a free handler, which has prefetched the messages "a" and "b". Their
// leases are not known to be valid.
func withPrefetched(t *testing.T) *consumer {
	c := &consumer{concurrency: 1, ignoring: 1, credit: 2, running: map[string]*task{}}
	c.news = sync.NewCond(&c.mutex)
	response := &proto.SubscribeResponse{}
	for _, id := range []string{"a", "b"} {
		message := &proto.Message{Id: id}
		response.Deliveries = append(response.Deliveries, &proto.Delivery{LeaseId: []byte(id), LeaseMs: 30_000, Message: message})
	}
	if err := c.receive(response); err != nil || c.nextRequest() != nil {
		t.Fatalf("Expected that the messages wait. Error: %v", err)
	}
	return c
}

func TestPrefetchedMessagesAreReleased(t *testing.T) {
	settled := []*proto.SettleResponse{{Results: []proto.SettleStatus{proto.SettleStatus_SETTLE_STATUS_SETTLED}}}
	for name, each := range map[string]struct {
		released string
		event    func(*consumer)
	}{
		"not after one tick": {"", func(c *consumer) { c.prefetch.tick++ }},
		"after two ticks":    {"ab", func(c *consumer) { c.prefetch.tick += 2 }},
		"with a new stream":  {"ab", func(c *consumer) { c.leaveStream() }},
		"if cancelled":       {"b", func(c *consumer) { c.receive(&proto.SubscribeResponse{Stopped: [][]byte{[]byte("b")}}) }},
		"at the shutdown": {"ab", func(c *consumer) {
			ctx, stop := context.WithCancel(context.Background())
			stop()
			c.stop, c.ignoring = ctx.Done(), 0
		}},
		"after a pause": {"ab", func(c *consumer) {
			paused := newTask(&proto.Delivery{Message: &proto.Message{Id: "paused"}})
			paused.report = reportOf(Pause(time.Minute, ""))
			c.unanswered, c.sentAt = [][]settlement{{{task: paused}}}, []time.Time{time.Now()}
			c.receive(&proto.SubscribeResponse{Settled: settled})
		}},
	} {
		c := withPrefetched(t)
		each.event(c)
		request, released := c.nextRequest(), ""
		for _, id := range request.GetSettle().GetReleases() {
			released += string(id)
		}
		if released != each.released || request.GetStarted() != nil {
			t.Errorf("%s: expected only the releases %q, but got %v", name, each.released, request)
		}
	}
}

func TestPrefetchedJobWaitsUntilItsLeaseIsConfirmed(t *testing.T) {
	c := withPrefetched(t)
	c.ignoring = 0

	extensions := c.nextRequest().GetSettle().GetExtends()

	if len(extensions) != 1 || string(extensions[0].LeaseId) != "a" || !c.running["a"].isWaiting {
		t.Errorf("Expected that the job waits for an extension, but got %v", extensions)
	}
}
