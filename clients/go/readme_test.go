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

// fragmentTest runs the calls that the README shows without error handling, and fails if one returns an error.
const fragmentTest = `package main

import (
	"context"
	"testing"
	"time"

	"example.com/vez"
	"example.com/vez/veztest"
)

func TestFragment(t *testing.T) {
	client, ctx := veztest.NewBroker(t).Client, context.Background()
	succeeds := func(results ...any) {
		if err := results[len(results)-1]; err != nil {
			t.Error(err)
		}
	}
	FRAGMENT
}
`

// TestSamplesOfTheReadme builds and runs the program, and then its tests.
func TestSamplesOfTheReadme(t *testing.T) {
	readme, err := os.ReadFile("README.md")
	must(t, err)
	samples := regexp.MustCompile("(?s)\n```go\n(.*?)\n```\n").FindAllStringSubmatch(string(readme), -1)
	if len(samples) != 3 {
		t.Fatalf("Expected a program, its tests and a fragment, but got %d samples", len(samples))
	}
	folder := t.TempDir()
	fragment := regexp.MustCompile(`(?m)^client\..*\)`).ReplaceAllString(samples[2][1], "succeeds($0)")
	for name, source := range map[string]string{
		"main.go":          samples[0][1],
		"main_test.go":     samples[1][1],
		"fragment_test.go": strings.Replace(fragmentTest, "FRAGMENT", fragment, 1),
	} {
		must(t, os.WriteFile(filepath.Join(folder, name), []byte(source), 0o600))
	}
	for _, arguments := range [][]string{{"build", "-race", "-o", "example"}, {"test", "-race"}} {
		command := exec.Command("go", arguments...)
		command.Dir = folder
		if output, err := command.CombinedOutput(); err != nil {
			t.Fatalf("go %s: %v: %s", arguments[0], err, output)
		}
	}

	program := exec.Command(filepath.Join(folder, "example"))
	var output syncBuffer
	program.Stderr, program.Env = &output, append(os.Environ(), "VEZ_ADDR="+broker.Address)
	must(t, program.Start())
	defer program.Process.Kill()
	await(t, "101 jobs", func() bool { return strings.Count(output.String(), "\n") >= 101 })
	must(t, program.Process.Signal(syscall.SIGTERM))
	must(t, program.Wait())
	awaitDepth(t, "reports", 0)
	if printed := output.String(); strings.Count(printed, " acme ") != 100 || !strings.Contains(printed, " zenith 0") {
		t.Errorf("Expected all jobs, but got:\n%s", printed)
	}
}
