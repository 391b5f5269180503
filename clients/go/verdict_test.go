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
	for _, header := range []string{"", "-1", "1.5", "soon", strings.Repeat("9", 30)} {
		if err := vez.RetryAfterHeader(header); err == nil || errors.As(err, &verdict) {
			t.Errorf("Expected an ordinary error for %q, but got %v", header, err)
		}
	}
}
