// Package drain lets veztest tell a consumer that it drains a queue.
package drain

// Key marks the context of a consumer that must not prefetch, so that the order of its jobs does not depend on timing.
type Key struct{}
