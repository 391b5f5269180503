package vez_test

import (
	"errors"
	"net/http"
	"strings"
	"testing"
	"time"

	"example.com/vez"
)

func TestRetryAfterHeader(t *testing.T) {
	var verdict *vez.Verdict
	for _, header := range []string{"3600", time.Now().Add(time.Hour).UTC().Format(http.TimeFormat)} {
		err := vez.RetryAfterHeader(header)
		if !errors.As(err, &verdict) || verdict.Kind != vez.KindRetryAfter || verdict.Duration.Round(time.Minute) != time.Hour {
			t.Errorf("Expected a retry after an hour for %q, but got %v", header, err)
		}
	}
	for _, header := range []string{"", "-1", "1800000000", "soon", strings.Repeat("9", 30)} {
		if err := vez.RetryAfterHeader(header); err == nil || errors.As(err, &verdict) {
			t.Errorf("Expected an ordinary error for %q, but got %v", header, err)
		}
	}
}

func TestBareNumbersAreNoDurations(t *testing.T) {
	var verdict *vez.Verdict
	for _, err := range []error{vez.RetryAfter(60), vez.Snooze(60), vez.Pause(60, "")} {
		if errors.As(err, &verdict) || !strings.Contains(err.Error(), "time.Second") {
			t.Errorf("got %v, want an ordinary error about the unit", err)
		}
	}
	for i, option := range []vez.Option{vez.Delay(5), vez.TTL(5), vez.MaxDelay(5), vez.Keep(5), vez.Every(5)} {
		if _, err := vez.NewJob(vez.NewMessage("q", "", vez.UniqueKey("n"), vez.OnConflict(vez.Replace), option)); err == nil {
			t.Errorf("option %d accepted 5ns", i)
		}
	}
	if _, err := vez.NewJob(vez.NewMessage("q", "", vez.At(time.Now().Add(900*time.Microsecond)))); err != nil {
		t.Errorf("a time that is almost due: %v", err)
	}
}
