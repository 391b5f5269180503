package vez

// Handle identifies a message for [Client.Lookup] and [Client.Cancel]. It is a [Published], a [*Batch] or a [Key].
type Handle interface {
	key() Key
}

// Key is a [Handle] that any process can store or construct.
type Key struct {
	Queue string

	// Tenant is the tenant with which the message was published; empty for none.
	Tenant string

	// UniqueKey is the producer's or the script's key, or else the message's ID; empty for none. See WithHandle.
	UniqueKey string
}

func (k Key) key() Key {
	return k
}

func keyOf(handle Handle) (Key, error) {
	if handle == nil || handle.key().UniqueKey == "" {
		return Key{}, invalid("the handle has no unique key, so the broker cannot find its message. Publish the message " +
			"with WithHandle(true) or, if it has an IdempotencyKey, with UniqueKey")
	}
	return handle.key(), nil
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
}
