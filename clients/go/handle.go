package vez

// Handle identifies a job for [Client.Lookup] and [Client.Cancel]. It is a [Published], a [*Batch], a [JobID] or a [Key].
type Handle interface {
	target() target
}

// target has either an ID or a unique key.
type target struct {
	Key
	id string
}

// JobID is a [Handle] that any process can store or construct. It means one job, and never a newer job with the same key.
type JobID struct {
	Queue string

	// Tenant is the tenant with which the message was published. If it is empty, the job may belong to any tenant.
	Tenant string

	// ID is Published.ID. The message must have a handle; see WithHandle.
	ID string
}

func (j JobID) target() target {
	return target{Key{Queue: j.Queue, Tenant: j.Tenant}, j.ID}
}

// Key is a [Handle] for the jobs with a unique key. Lookup finds the newest, and Cancel covers all.
type Key struct {
	Queue string

	// Tenant is the tenant with which the message was published; empty for none.
	Tenant string

	// UniqueKey is the producer's or the script's key; empty for none.
	UniqueKey string
}

func (k Key) target() target {
	return target{Key: k}
}

func targetOf(handle Handle) (target, error) {
	if handle == nil || handle.target().id == "" && handle.target().UniqueKey == "" {
		return target{}, invalid("the broker cannot find a message without a handle or a unique key. Publish it with " +
			"WithHandle(true), and pass the Published or a JobID")
	}
	return handle.target(), nil
}

// PublishStatus says what a publish did.
type PublishStatus string

// After Duplicate and Skipped, nothing was stored, and Published.ID is the ID of the existing message.
const (
	Created   PublishStatus = "created"
	Duplicate PublishStatus = "duplicate" // The IdempotencyKey is known.
	Skipped   PublishStatus = "skipped"   // See Skip.
	Replaced  PublishStatus = "replaced"  // See Replace.
)

// Published is the result of a publish, and the [Handle] of its message.
type Published struct {
	// ID of the message, a UUID.
	ID     string
	Status PublishStatus
	Key

	// HasHandle is whether the job can be looked up and cancelled; see WithHandle.
	HasHandle bool
}

func (p Published) target() target {
	switch {
	case !p.HasHandle:
		return target{}
	case p.ID == "": // Only the ack of a job will publish it.
		return p.Key.target()
	}
	return JobID{p.Queue, p.Tenant, p.ID}.target()
}
