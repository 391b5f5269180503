package vez_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"

	"example.com/vez"
	"example.com/vez/vezpb"
	"example.com/vez/veztest"
)

// The shared broker is the cell a.
const pins = "pin:in-a=a;pin:in-b=b"

func TestTwoCells(t *testing.T) {
	second := veztest.NewBroker(t)
	// run passes a client and two queues, of which the first belongs to the cell a and the second to b.
	run := func(name string, test func(t *testing.T, client *vez.Client, queue, other string)) {
		t.Run(name, func(t *testing.T) {
			queue, other := queueName(), queueName()
			address := fmt.Sprintf("a=%s;b=%s;%s;pin:%s=a;pin:%s=b", broker.Address, second.Address, pins, queue, other)
			client := newClient(t, vez.Options{Address: address})
			for _, each := range []string{queue, other} {
				must(t, client.DeclareQueue(background, each, vez.Settings{MaxAttempts: vez.Int(1)}))
			}
			test(t, client, queue, other)
		})
	}

	run("calls for a tenant go to its cell", func(t *testing.T, client *vez.Client, queue, _ string) {
		tenants := []string{"in-b", "in-a", ""}
		var messages []vez.Message
		for _, tenant := range tenants {
			messages = append(messages, vez.NewMessage(queue, "x", vez.Tenant(tenant)))
		}
		published, err := client.PublishAll(background, messages, vez.UniqueKey("n"))
		must(t, err)
		for i, tenant := range tenants {
			routed, _ := client.Lookup(background, vez.Key{Queue: queue, Tenant: tenant, UniqueKey: "n"}, 0)
			direct, err := second.Client.Lookup(background, vez.Key{Queue: queue, Tenant: tenant, UniqueKey: "n"}, 0)
			if must(t, err); routed.ID != published[i].ID || (direct.ID == routed.ID) != (tenant == "in-b") {
				t.Errorf("Got %+v and %+v for %q", routed, direct, tenant)
			}
		}
		_, err = client.Publish(background, vez.NewMessage(queue, "x", vez.Tenant("in-b")))
		must(t, err)
		publish(t, second.Client, queue, "x")
		result, _ := client.Cancel(background, vez.Key{Queue: queue, Tenant: "in-b", UniqueKey: "n"})
		ofTenant, _ := client.CancelAll(background, queue, "in-b")
		withoutTenant, _ := client.CancelAll(background, queue, "default")
		if result != vez.Cancelled || ofTenant != 1 || withoutTenant != 2 {
			t.Errorf("Got %s, %d and %d", result, ofTenant, withoutTenant)
		}
	})

	run("messages of a batch or job stay in its cell", func(t *testing.T, client *vez.Client, queue, other string) {
		const misplaced = "belongs to cell a, but this message stays in cell b"
		keep := vez.Keep(time.Hour)
		runBatch := func(option vez.Option) (vez.Published, error) {
			return client.Batch(background, vez.NewMessage(other, "follow-up", keep), func(batch *vez.Batch) error {
				return batch.Publish(vez.NewMessage(queue, "member", option))
			})
		}
		if _, err := runBatch(vez.UniqueKey("k")); !strings.Contains(fmt.Sprint(err), misplaced) {
			t.Errorf("Got %v", err)
		}
		followUp, err := runBatch(keep)
		must(t, err)
		if jobs := second.Drain(t, queue, vez.HandlerFunc(func(context.Context, *vez.Job) error { return nil })); jobs != 1 {
			t.Fatalf("Got %d members", jobs)
		}
		ofTenant, err := client.Publish(background, vez.NewMessage(other, "x", vez.Tenant("in-b"), keep))
		must(t, err)
		consume(t, client, other, 2, func(_ context.Context, job *vez.Job) error {
			return job.Then(vez.NewMessage(queue, "x", vez.UniqueKey("n")))
		})
		if status, _ := client.Lookup(background, followUp, patience); !strings.Contains(status.Error, misplaced) {
			t.Errorf("Got %+v", status)
		}
		if status, _ := client.Lookup(background, ofTenant, patience); status.State != vez.StateSucceeded {
			t.Errorf("Got %+v", status)
		}
	})

	run("a worker runs jobs from all cells", func(t *testing.T, client *vez.Client, queue, _ string) {
		inA := vez.NewMessage(queue, "x", vez.Tenant("in-a"))
		published, err := client.PublishAll(background, []vez.Message{inA, inA, vez.NewMessage(queue, "x", vez.Tenant("in-b"))})
		must(t, err)
		started, finish := make(chan string, 3), make(chan struct{})
		stop, ended := consume(t, client, queue, 2, func(_ context.Context, job *vez.Job) error {
			started <- job.Tenant
			<-finish
			return nil
		})
		if next(t, started) == next(t, started) {
			t.Error("Expected a job from each cell")
		}
		request := &vezpb.StopJobRequest{Queue: queue, MessageId: published[2].ID, Drop: true}
		if _, err = client.Admin().StopJob(background, request); err == nil || !strings.Contains(err.Error(), "InCell") {
			t.Errorf("Got %v", err)
		}
		_, err = client.Admin().InCellOf(published[2].Tenant).StopJob(background, request)
		must(t, err)
		_, err = client.Admin().InCell("a").StopJob(background, request)
		if failure := (*vez.Error)(nil); !errors.As(err, &failure) || failure.Reason != "LEASE_NOT_FOUND" {
			t.Errorf("Got %v", err)
		}
		stop()
		close(finish)
		must(t, next(t, ended))
	})
}

func TestOtherTenantsAreServedWhileACellIsDown(t *testing.T) {
	queue, client := newQueue(t), newClient(t, vez.Options{Address: "b=127.0.0.1:1;a=" + broker.Address + ";" + pins})
	started := make(chan string, 1)
	consume(t, client, queue, 2, func(_ context.Context, job *vez.Job) error {
		started <- job.ID
		return nil
	})
	published, err := client.Publish(background, vez.NewMessage(queue, "x", vez.Tenant("in-a")))
	if must(t, err); next(t, started) != published.ID {
		t.Error("Expected the job of the cell a")
	}
}

func TestCellsThatRejectADeclarationAreNamedAndStopTheWorker(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	server := grpc.NewServer() // Without any service.
	go server.Serve(listener)
	defer server.Stop()
	queue := queueName()
	client := newClient(t, vez.Options{Address: fmt.Sprintf("a=%s;b=%s;c=%[2]s", broker.Address, listener.Addr())})

	if err := client.DeclareQueue(background, queue, vez.Settings{}); !strings.HasPrefix(fmt.Sprint(err), "Not declared in cells b, c ") {
		t.Errorf("Got %v", err)
	}
	pinned := newClient(t, vez.Options{Address: fmt.Sprintf("a=%s;b=%s;pin:bob=b", broker.Address, listener.Addr())})
	_, ofLookup := pinned.Lookup(background, vez.Key{Queue: queue, Tenant: "bob", UniqueKey: "name"}, 0)
	_, ofCancel := pinned.Cancel(background, vez.Key{Queue: queue, Tenant: "bob", UniqueKey: "name"})
	for _, err := range []error{ofLookup, ofCancel} {
		if !strings.HasPrefix(fmt.Sprint(err), "Cell b: ") {
			t.Errorf("Got %v", err)
		}
	}
	publish(t, broker.Client, queue, "x")
	_, ended := consume(t, client, queue, 3, func(context.Context, *vez.Job) error { return nil })
	if failure := (*vez.Error)(nil); !errors.As(next(t, ended), &failure) || failure.Code != codes.Unimplemented {
		t.Errorf("Got %v", failure)
	}
	if warnings("Cell ", queue+": the worker stopped") == 0 {
		t.Errorf("Expected a warning that names the cell. The log:\n%s", logged.String())
	}
}
