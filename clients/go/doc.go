// Package vez is the Go client for Vez, a job queue and message broker in which tenants take turns.
//
// Create one [Client] with [NewClient], and share it. At each start, declare your queues with [Client.DeclareQueue].
//
// # Publishing
//
// A [JobType] or [NewMessage] builds a [Message], with options such as [Tenant], [Delay] and [UniqueKey].
// [Client.Publish] returns when the message is durable, and [Client.Send] does not wait. A call that fails returns an
// [*Error] with the broker's reason.
//
// # Consuming
//
// [Client.Consume] passes each message to a [Handler] as a [Job]. Returning nil acks the message. After an error, the job
// is retried with a backoff, unless the error is a [Verdict] such as [Permanent] or [RetryAfter]. Delivery is at least
// once, so a handler must be safe to repeat. An [OutcomeHook] learns how each attempt has ended, and [Client.Health] is a
// liveness check.
//
// # Workflows
//
// [Job.Chain] publishes the next step with the ack, and [Client.Batch] runs one job after many others. [Cron] and [Every]
// repeat a job. [Client.Lookup] waits for a result, and [Client.Cancel] cancels a job.
//
// # Testing
//
// Package [example.com/vez/veztest] runs a handler without a broker, or starts a temporary one.
package vez
