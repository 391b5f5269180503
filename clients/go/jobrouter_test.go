package vez

import (
	"fmt"
	"testing"
	"time"
)

func TestEachUnknownTypeHasItsOwnGracePeriod(t *testing.T) {
	warnings, start := 0, time.Now()
	r := &routing{firstSeen: map[string]time.Time{}, warn: func(string) { warnings++ }}
	if !r.tolerates("new", start) || !r.tolerates("new", start.Add(time.Second)) || warnings != 1 {
		t.Errorf("Expected two snoozes and one warning, but got %d warnings", warnings)
	}
	for i := range 2 * unknownTypesMax {
		r.tolerates(fmt.Sprint(i), start.Add(time.Minute))
	}
	end := start.Add(15 * time.Minute)
	if !r.tolerates("new", end.Add(-time.Second)) || r.tolerates("new", end) {
		t.Error("Expected a grace period of 15 minutes")
	}
	if !r.tolerates("0", end) || !r.tolerates("overflow", end) || len(r.firstSeen) > unknownTypesMax {
		t.Errorf("Expected a grace period for later types, and bounded memory, with %d types", len(r.firstSeen))
	}
}
