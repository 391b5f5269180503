package vez_test

import (
	"runtime"
	"strings"
	"testing"
	"time"

	"example.com/vez"
)

func hourly(queue, key string) []vez.Message {
	return []vez.Message{vez.NewMessage(queue, "x", vez.UniqueKey(key), vez.CatchUp(2*time.Hour), vez.Every(time.Hour))}
}

func awaitRenewers(t *testing.T, count int) {
	t.Helper()
	stacks := make([]byte, 1<<20)
	await(t, "the number of renewing goroutines", func() bool {
		return strings.Count(string(stacks[:runtime.Stack(stacks, true)]), "(*Client).renew(") == count
	})
}

func TestClientHoldsOnlyItsLastDeclarationUntilItCloses(t *testing.T) {
	queue, old := newQueue(t), newClient(t, vez.Options{})
	vez.RenewEvery(old, 5*time.Millisecond)
	must(t, old.DeclareSchedules(background, queue, hourly(queue, "older")))
	must(t, old.DeclareSchedules(background, queue, hourly(queue, "old")))
	awaitRenewers(t, 1)
	before := warnings(queue, "newer declaration")

	must(t, broker.Client.ForceSchedules(background, queue, hourly(queue, "new")))

	await(t, "a warning", func() bool { return warnings(queue, "newer declaration") > before })
	if status := lookup(t, vez.Key{Queue: queue, UniqueKey: "new"}, 0, vez.StateRecurring); status.CatchUp != 2*time.Hour {
		t.Errorf("Got %+v", status)
	}
	old.Close()
	awaitRenewers(t, 0)
}

func TestRenewalSurvivesErrorsAndLogsThemOnce(t *testing.T) {
	queue, client := newQueue(t), newClient(t, vez.Options{})
	vez.RenewEvery(client, time.Millisecond)
	must(t, client.DeclareSchedules(background, queue, hourly(queue, "k")))

	must(t, call("fila.v1.FilaAdmin/DeleteQueue", object{"queue": queue}, &object{}))
	await(t, "a warning", func() bool { return warnings(queue, "cannot renew") > 0 })
	createQueue(t, queue)

	await(t, "the schedule", func() bool {
		status, _ := client.Lookup(background, vez.Key{Queue: queue, UniqueKey: "k"}, 0)
		return status.State == vez.StateRecurring
	})
	if count := warnings(queue, "cannot renew"); count != 1 {
		t.Errorf("Got %d warnings", count)
	}
}
