package vez_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
)

// TestExamplesOfTheReadme builds the worker and the producer, each in an empty folder, and runs them.
func TestExamplesOfTheReadme(t *testing.T) {
	readme, err := os.ReadFile("README.md")
	must(t, err)
	var programs []*exec.Cmd
	for _, example := range regexp.MustCompile("(?s)\n```go\n(.*?)\n```\n").FindAllStringSubmatch(string(readme), -1) {
		folder := t.TempDir()
		source := strings.ReplaceAll(example[1], "localhost:5555", brokerAddress)
		must(t, os.WriteFile(filepath.Join(folder, "main.go"), []byte(source), 0o600))
		build := exec.Command("go", "build", "-race", "-o", "example", "main.go")
		build.Dir = folder
		if output, err := build.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, output)
		}
		programs = append(programs, exec.Command(filepath.Join(folder, "example")))
	}
	if len(programs) != 2 {
		t.Fatalf("Expected a worker and a producer, but got %d examples", len(programs))
	}
	worker, producer := programs[0], programs[1]
	var output syncBuffer
	worker.Stderr = &output
	must(t, worker.Start())
	defer worker.Process.Kill()
	createQueue(t, "orders")

	if printed, err := producer.CombinedOutput(); err != nil || !strings.Contains(string(printed), "CANCELLED") {
		t.Fatalf("%v: %s", err, printed)
	}

	await(t, "four jobs", func() bool { return strings.Count(output.String(), "acme hello") == 4 })
	must(t, worker.Process.Signal(syscall.SIGTERM))
	must(t, worker.Wait())
	awaitDepth(t, "orders", 0)
}
