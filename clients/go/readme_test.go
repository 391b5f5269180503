package vez_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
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

// TestSamplesOfTheReadme installs the client in a new module, and runs the program and its tests there.
func TestSamplesOfTheReadme(t *testing.T) {
	readme, err := os.ReadFile("README.md")
	must(t, err)
	samples := regexp.MustCompile("(?s)\n```go\n(.*?)\n```\n").FindAllStringSubmatch(string(readme), -1)
	if len(samples) != 3 {
		t.Fatalf("Expected a program, its tests and a fragment, but got %d samples", len(samples))
	}
	// The README expects a clone of Vez next to the project.
	folder := filepath.Join(t.TempDir(), "reports")
	clone, err := filepath.Abs("../..")
	must(t, err)
	must(t, os.Mkdir(folder, 0o700))
	must(t, os.Symlink(clone, filepath.Join(folder, "../vez")))
	fragment := regexp.MustCompile(`(?m)^client\..*\)`).ReplaceAllString(samples[2][1], "succeeds($0)")
	for name, source := range map[string]string{
		"main.go":          samples[0][1],
		"main_test.go":     samples[1][1],
		"fragment_test.go": strings.Replace(fragmentTest, "FRAGMENT", fragment, 1),
	} {
		must(t, os.WriteFile(filepath.Join(folder, name), []byte(source), 0o600))
	}
	// The clone stands in for the published module.
	readme = regexp.MustCompile(`(?m)^    go get (\S+)$`).
		ReplaceAll(readme, []byte("    go mod edit -replace $1=../vez/clients/go\n    go mod tidy"))
	install := regexp.MustCompile(`(?m)^    go mod .*`).FindAllString(string(readme), -1)
	for _, line := range slices.Concat([]string{"go mod init reports"}, install, []string{"go build -o example", "go test"}) {
		command := exec.Command("go", strings.Fields(line)[1:]...)
		command.Dir = folder
		if output, err := command.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v: %s", line, err, output)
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
