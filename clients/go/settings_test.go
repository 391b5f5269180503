package vez_test

import (
	"context"
	"encoding/json"
	"math"
	"reflect"
	"strings"
	"testing"
	"time"

	"example.com/vez"
)

func assertDeclared(t *testing.T, target object, expected string) {
	t.Helper()
	var view struct{ Declared object }
	var wanted object
	must(t, call("vez.v1.VezAdmin/GetSettings", target, &view))
	must(t, json.Unmarshal([]byte(expected), &wanted))
	for name, value := range wanted {
		if !reflect.DeepEqual(view.Declared[name], value) {
			t.Errorf("Expected %s to be %v, but got %v", name, value, view.Declared[name])
		}
	}
}

func TestEverySettingReachesTheBroker(t *testing.T) {
	queue, client := queueName(), newClient(t, vez.Options{})
	must(t, client.DeclareQueue(background, queue, vez.Settings{
		PerTenant:    vez.Limits{Concurrency: vez.Int(0), Rate: vez.Float(1.5), Burst: vez.Float(2), Backlog: vez.Int(3)},
		SharedLimits: []string{"api"}, Timeout: time.Minute, VisibilityTimeout: time.Hour, MaxAttempts: vez.Int(0),
		RetryDelays: []time.Duration{0, time.Second}, Delay: time.Second, TTL: 2 * time.Second, FairBy: "time", KeepOrder: true,
		IdempotencyScope: "queue", OnFailure: vez.String("function on_failure(msg) end"), Paused: true,
		PerLane: vez.LaneLimits{Concurrency: vez.Int(1), Rate: vez.Float(5)}, IdempotencyWindow: time.Minute,
		DeadLetterQueue: "dead", Tags: map[string]string{"a": "b"}, Attributes: map[string]string{"c": "d"},
	}))
	must(t, client.DeclareQueue(background, queue, vez.Settings{})) // Changes nothing.
	must(t, client.DeclareTenant(background, queue, "acme", vez.TenantSettings{Weight: vez.Int(5), Backlog: vez.Int(7)}))
	must(t, client.DeclareLimit(background, queue, vez.LimitSettings{Concurrency: vez.Int(4), Rate: vez.Float(9)}))

	assertDeclared(t, object{"queue": queue}, `{
		"perTenant": {"concurrency": 0, "rate": 1.5, "burst": 2, "backlog": "3"}, "requireTenant": true,
		"sharedLimits": ["api"], "timeoutMs": "60000", "visibilityTimeoutMs": "3600000", "maxAttempts": 0,
		"retryDelaysMs": ["0", "1000"], "delayMs": "1000", "ttlMs": "2000", "fairBy": "time", "keepOrder": true,
		"idempotencyScope": "queue", "onFailure": "function on_failure(msg) end", "paused": true,
		"perLane": {"concurrency": 1, "rate": 5}, "idempotencyWindowMs": "60000", "deadLetterQueue": "dead",
		"tags": {"a": "b"}, "attributes": {"c": "d"}}`)
	assertDeclared(t, object{"queue": queue, "tenant": "acme"}, `{"weight": 5, "backlog": "7"}`)
	assertDeclared(t, object{"limit": queue}, `{"concurrency": 4, "rate": 9}`)
}

func TestInvalidSettingIsRejectedByItsName(t *testing.T) {
	queue, client := queueName(), newClient(t, vez.Options{})
	for name, settings := range map[string]vez.Settings{
		"Timeout":               {Timeout: 60},
		"RetryDelays must have": {RetryDelays: []time.Duration{}},
		"RetryDelays must be":   {RetryDelays: []time.Duration{1, 10}},
		"TTL":                   {TTL: -time.Second},
		"MaxAttempts":           {MaxAttempts: vez.Int(1 << 32)},
		"PerTenant.Concurrency": {PerTenant: vez.Limits{Concurrency: vez.Int(-1)}},
		"per_tenant.rate":       {PerTenant: vez.Limits{Rate: vez.Float(math.NaN())}},
		"fair_by":               {FairBy: "age"},
		"UTF-8":                 {SharedLimits: []string{"\xff"}},
	} {
		if err := client.DeclareQueue(background, queue, settings); reason(err) != "INVALID_ARGUMENT" || !strings.Contains(err.Error(), name) {
			t.Errorf("Expected an error about %s, but got %v", name, err)
		}
	}
	if _, err := client.Publish(background, vez.NewMessage(queue, nil)); reason(err) != "QUEUE_NOT_FOUND" {
		t.Errorf("Expected that the queue was not created, but got %v", err)
	}
}

func TestEmptyListRemovesTheLastSharedLimit(t *testing.T) {
	queue, client := queueName(), newClient(t, vez.Options{})
	must(t, client.DeclareQueue(background, queue, vez.Settings{SharedLimits: []string{"api"}}))

	must(t, client.DeclareQueue(background, queue, vez.Settings{SharedLimits: []string{}}))

	if _, err := client.Publish(background, vez.NewMessage(queue, nil, vez.Limit("api", 1))); reason(err) != "INVALID_ARGUMENT" {
		t.Errorf("Expected that the queue no longer has the limit, but got %v", err)
	}
}

func TestCallsSayWhyTheyWait(t *testing.T) {
	t.Parallel()
	const address = "127.0.0.1:2" // Nothing listens there.
	client := newClient(t, vez.Options{Address: address, Timeout: 4 * time.Second})
	if client.DeclareQueue(context.Background(), "orders", vez.Settings{}) == nil {
		t.Error("Expected an error")
	}
	if _, err := client.Publish(context.Background(), vez.NewMessage("orders", "")); err == nil {
		t.Error("Expected an error")
	}
	if count := warnings("No broker is available", address); count != 2 {
		t.Errorf("Expected one warning for each call, but got %d", count)
	}
}
