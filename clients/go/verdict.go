package vez

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"time"

	proto "example.com/vez/vezpb"
)

const verdictTimeMax = 7 * 24 * time.Hour

// A longer number is a Unix timestamp.
var headerSeconds = regexp.MustCompile(`^\d{1,8}(\.\d+)?$`)

// VerdictKind says what becomes of a message when its handler ends.
type VerdictKind string

// The kinds of verdicts. KindAck and KindRetry are the outcomes of handlers that return nil or an ordinary error.
const (
	KindAck        VerdictKind = "ack"
	KindRetry      VerdictKind = "retry"
	KindRetryAfter VerdictKind = "retry_after"
	KindSnooze     VerdictKind = "snooze"
	KindPermanent  VerdictKind = "permanent"
	KindPause      VerdictKind = "pause"
	KindDecline    VerdictKind = "decline"
)

// Verdict is an error that says what a failure means. Create one with [RetryAfter], [Snooze], [Permanent], [Pause] or
// [Decline], and return it from a handler, wrapped or not. The queue's on_failure script does not run then. To store its cause
// with the failed attempt, wrap both:
//
//	return fmt.Errorf("%w: %w", vez.RetryAfter(time.Minute), err)
//
// A negative duration counts as 0. One of more than 7 days is logged, and counts as 7 days. A positive one below a
// millisecond, such as the bare number 60, is treated as a missing unit, and makes the failure an ordinary one.
type Verdict struct {
	Kind VerdictKind

	// Duration of the delay or pause.
	Duration time.Duration

	// IsMinimum is whether the queue's backoff applies if it is longer, as for a Duration from a header.
	IsMinimum bool

	// Limit is the shared limit to pause; empty for the tenant.
	Limit string

	// Err is the cause, such as the argument of Permanent or Decline. It may be nil.
	Err error

	isUnknownType bool
}

// RetryAfter retries the message after a delay. The attempt counts, so the last attempt dead-letters the message.
func RetryAfter(delay time.Duration) error {
	return timed(Verdict{Kind: KindRetryAfter, Duration: delay})
}

// RetryAfterHeader is [RetryAfter] for the value of the HTTP header Retry-After: seconds or a date. The delay is a minimum: the
// queue's backoff applies if it is longer. If the value is empty or invalid, it returns an ordinary error, so that the job is
// retried with the backoff.
func RetryAfterHeader(header string) error {
	return fromHeader(Verdict{Kind: KindRetryAfter, IsMinimum: true}, header)
}

// Snooze delivers the message again after a delay of at least a second. The attempt does not count.
func Snooze(delay time.Duration) error {
	return timed(Verdict{Kind: KindSnooze, Duration: delay})
}

// SnoozeHeader is [Snooze] for the value of the HTTP header Retry-After. See [RetryAfterHeader].
func SnoozeHeader(header string) error {
	return fromHeader(Verdict{Kind: KindSnooze}, header)
}

// Permanent makes the message a dead letter at once, with the text of the error.
func Permanent(err error) error {
	return &Verdict{Kind: KindPermanent, Err: err}
}

// Decline returns a job that this worker cannot run, but a newer release may, for example because its payload has an unknown
// value. The attempt does not count. The broker offers the job again after a growing delay. After 200 declines, which take at
// least an hour, the job becomes a dead letter with the text of the error.
func Decline(err error) error {
	return &Verdict{Kind: KindDecline, Err: err}
}

// Pause returns the message to its position, and pauses one of its shared limits for a second to ten minutes. The attempt
// does not count. If limit is empty, it pauses the message's lane or else its tenant, and the attempt counts.
func Pause(duration time.Duration, limit string) error {
	return timed(Verdict{Kind: KindPause, Duration: duration, Limit: limit})
}

// PauseHeader is [Pause] for the value of the HTTP header Retry-After. See [RetryAfterHeader].
func PauseHeader(header, limit string) error {
	return fromHeader(Verdict{Kind: KindPause, Limit: limit, IsMinimum: true}, header)
}

// timed returns the verdict, or an ordinary error if it is invalid.
func timed(verdict Verdict) error {
	return firstError(verdict.check(), &verdict)
}

func fromHeader(verdict Verdict, header string) error {
	header = strings.TrimSpace(header)
	if headerSeconds.MatchString(header) {
		verdict.Duration, _ = time.ParseDuration(header + "s")
	} else if date, err := http.ParseTime(header); err == nil {
		verdict.Duration = time.Until(date)
	} else {
		return fmt.Errorf("the Retry-After header must be a number of seconds or an HTTP date, not %.40q", header)
	}
	verdict.Duration = verdict.Duration.Round(time.Millisecond)
	return timed(verdict)
}

// Error returns the verdict and its cause as text.
func (v *Verdict) Error() string {
	switch isTimed := v.Kind != KindPermanent && v.Kind != KindDecline; {
	case isTimed && v.Err != nil:
		return fmt.Sprintf("%s: %s; caused by %v", v.Kind, v.Duration, v.Err)
	case isTimed:
		return fmt.Sprintf("%s: %s", v.Kind, v.Duration)
	case v.Err != nil:
		return v.Err.Error()
	case v.Kind == KindDecline:
		return "declined"
	}
	return "permanent failure"
}

// Unwrap returns the cause, or nil.
func (v *Verdict) Unwrap() error {
	return v.Err
}

// Counts returns whether a failure with this verdict counts as an attempt. A nil verdict is an ordinary failure.
func (v *Verdict) Counts() bool {
	return v == nil || v.Kind != KindSnooze && v.Kind != KindDecline && (v.Kind != KindPause || v.Limit == "")
}

// check returns why a verdict cannot be sent.
func (v *Verdict) check() error {
	return firstError(checkUnit(string(v.Kind), max(v.Duration, 0)), checkText("Pause", v.Limit))
}

func (v *Verdict) addTo(nack *proto.Nack) {
	ms := millis(min(max(v.Duration, 0), verdictTimeMax))
	switch v.Kind {
	case KindRetryAfter:
		nack.Verdict = &proto.Nack_RetryAfter{RetryAfter: &proto.RetryAfter{DelayMs: ms, Minimum: v.IsMinimum}}
	case KindSnooze:
		nack.Verdict = &proto.Nack_Snooze{Snooze: &proto.Snooze{DelayMs: ms}}
	case KindPermanent:
		nack.Verdict = &proto.Nack_Permanent{Permanent: &proto.Permanent{}}
	case KindDecline:
		nack.Verdict = &proto.Nack_Decline{Decline: &proto.Decline{UnknownType: v.isUnknownType}}
	case KindPause:
		nack.Verdict = &proto.Nack_Pause{Pause: &proto.Pause{DurationMs: ms, Limit: v.Limit, Minimum: v.IsMinimum}}
	}
}
