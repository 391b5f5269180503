package vez

import (
	"context"
	"encoding/json"
	"strings"
	"time"

	proto "example.com/vez/vezpb"
)

// The broker waits at most this long for a job to end.
const waitTimeMax = 20 * time.Second

// State is the state of a message.
type State string

// Only a message with the option Keep ends as succeeded, dead, cancelled, expired or replaced. Any other becomes unknown.
const (
	StateUnknown         State = "UNKNOWN"
	StateScheduled       State = "SCHEDULED"
	StatePending         State = "PENDING"
	StateRunning         State = "RUNNING"
	StateRetrying        State = "RETRYING"
	StateWaitingForBatch State = "WAITING_FOR_BATCH"
	StateRecurring       State = "RECURRING"
	StateSucceeded       State = "SUCCEEDED"
	StateDead            State = "DEAD"
	StateCancelled       State = "CANCELLED"
	StateExpired         State = "EXPIRED"
	StateReplaced        State = "REPLACED"
)

// Counts are the members of a batch. Failed ones became dead letters. Dropped ones were cancelled, replaced, expired or purged.
type Counts struct {
	Unfinished, Succeeded, Failed, Dropped int

	// AllSucceeded is whether the batch was closed and all members succeeded, including members of nested batches.
	AllSucceeded bool
}

// Status is the result of [Client.Lookup].
type Status struct {
	State State

	// ID of the message; empty if it is unknown.
	ID string

	// Attempts is the number of failed attempts, and Error the error of the last one.
	Attempts int
	Error    string

	// DueIn is the time until the message is due, its open batch times out, or the schedule runs.
	DueIn time.Duration

	// Progress is the last value of Job.SetProgress, and Result the value of a handler from Returning; empty for none.
	Progress, Result json.RawMessage

	// Counts and IsClosed describe the batch of a follow-up. Counts is nil for other messages.
	Counts   *Counts
	IsClosed bool

	// These fields describe a schedule. LastRun is zero before the first run.
	Every, Jitter, CatchUp time.Duration
	Cron, Zone             string
	NextRun, LastRun       time.Time
	SkippedRuns            int
	IsPaused               bool
}

// Lookup returns the state of one job, or of the newest job with a [Key]. It waits up to wait for the job to end, and then
// returns its state, whatever it is.
func (c *Client) Lookup(ctx context.Context, handle Handle, wait time.Duration) (Status, error) {
	job, err := targetOf(handle)
	if err := firstError(err, checkDuration("wait", wait), checkUnit("wait", wait)); err != nil {
		return Status{}, err
	}
	for deadline := time.Now().Add(wait); ; {
		step := min(wait, waitTimeMax)
		request := &proto.LookupRequest{
			Queue: job.Queue, Tenant: job.Tenant, UniqueKey: job.UniqueKey, MessageId: job.id, WaitMs: uint32(millis(step)),
		}
		response := &proto.LookupResponse{}
		limited, cancel := context.WithTimeout(ctx, min(c.options.Timeout, tenYears)+step)
		err := c.nodes.call(limited, "VezService/Lookup", request, response, isTransient)
		if cancel(); err != nil {
			return Status{}, err
		}
		if !isKnown(response.State) {
			return Status{}, invalidResponse("unknown result " + response.State.String())
		}
		status := statusOf(response)
		switch status.State {
		case StateScheduled, StatePending, StateRunning, StateRetrying, StateWaitingForBatch:
			if time.Until(deadline) > 0 {
				time.Sleep(initialBackoff) // Keeps the loop from spinning if the broker does not wait.
				wait = max(time.Until(deadline), 0)
				continue
			}
		}
		return status, nil
	}
}

func statusOf(response *proto.LookupResponse) Status {
	return Status{
		State:       State(strings.TrimPrefix(response.State.String(), "JOB_STATE_")),
		ID:          response.MessageId,
		Attempts:    int(response.Attempts),
		Error:       response.Error,
		DueIn:       durationOf(response.DueInMs),
		Progress:    response.Progress,
		Result:      response.Result,
		Counts:      countsOf(response.Counts),
		IsClosed:    response.Closed,
		Every:       durationOf(response.Repeat.GetEveryMs()),
		Jitter:      durationOf(response.Repeat.GetJitterMs()),
		CatchUp:     durationOf(response.Repeat.GetCatchUpMs()),
		Cron:        response.Repeat.GetCron(),
		Zone:        response.Repeat.GetZone(),
		NextRun:     timeOf(response.NextRunMs),
		LastRun:     timeOf(response.LastRunMs),
		SkippedRuns: int(response.SkippedRuns),
		IsPaused:    response.Paused,
	}
}

func countsOf(counts *proto.BatchCounts) *Counts {
	if counts == nil {
		return nil
	}
	return &Counts{int(counts.Unfinished), int(counts.Succeeded), int(counts.Failed), int(counts.Dropped), counts.AllSucceeded}
}

func timeOf(millis uint64) time.Time {
	if millis == 0 {
		return time.Time{}
	}
	return time.UnixMilli(int64(millis))
}
