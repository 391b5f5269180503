package vez

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"
)

func cellsOf(t *testing.T, options Options) *cells {
	t.Helper()
	client, err := NewClient(options)
	if err != nil {
		t.Fatal(err)
	}
	return client.cells
}

func TestCellsFollowTheVectors(t *testing.T) {
	var vectors struct {
		Routes  []struct{ Address, Queue, Tenant, Cell string }
		Invalid []string
	}
	text, err := os.ReadFile("../conformance/cells.json")
	if err = firstError(err, json.Unmarshal(text, &vectors)); err != nil || vectors.Routes == nil || vectors.Invalid == nil {
		t.Fatal("Cannot read the vectors: ", err)
	}
	for _, route := range vectors.Routes {
		if name := cellsOf(t, Options{Address: route.Address}).of(route.Queue, route.Tenant).name; name != route.Cell {
			t.Errorf("Expected %+v, but got %s", route, name)
		}
	}
	for _, address := range vectors.Invalid {
		if _, err := NewClient(Options{Address: address}); err == nil {
			t.Errorf("Expected an error for %q", address)
		}
	}
}

func TestCellsHaveOneAPIKeyOrOneEach(t *testing.T) {
	const address = "a=localhost;b=localhost"
	for apiKey, expected := range map[string]string{"s3cret==": "s3cret== s3cret==", "c=3; b = 2= ;a=1": "1 2="} {
		all := cellsOf(t, Options{Address: address, APIKey: apiKey}).all
		if keys := all[0].nodes.apiKey + " " + all[1].nodes.apiKey; keys != expected {
			t.Errorf("Expected %s, but got %s", expected, keys)
		}
	}
	_, err := NewClient(Options{Address: address, APIKey: "a=s3cret"})
	if fmt.Sprint(err) != "APIKey must have exactly one b=KEY entry (separated by semicolons), but has 0" {
		t.Errorf("Got %v", err)
	}
}

func TestTLSAppliesToTheCellsThatUseIt(t *testing.T) {
	cellsOf(t, Options{Address: "a=http://host;b=https://host", TLS: &tls.Config{}})
	if _, err := NewClient(Options{Address: "a=http://host;b=http://host", TLS: &tls.Config{}}); err == nil {
		t.Error("Expected an error, because no cell uses TLS")
	}
}

func TestConcurrencyIsDividedAmongTheCellsForWorkers(t *testing.T) {
	cells := cellsOf(t, Options{Address: "a=host;b=host;c=host;consume:a,c,a"})
	parts, _ := cells.divide(5)
	if got := fmt.Sprint(cells.consumed[0].name, cells.consumed[1].name, parts); got != "ac[2 3]" && got != "ac[3 2]" {
		t.Errorf("Got %s", got)
	}
	if _, err := cells.divide(1); !strings.Contains(fmt.Sprint(err), "at least 2, one per cell") {
		t.Errorf("Got %v", err)
	}
}

func TestNobodyWaitsForRoomInACellThatDoesNotAnswer(t *testing.T) {
	publisher := cellsOf(t, Options{Address: "a=host;b=host"}).all[0].publisher
	publisher.unanswered, publisher.answeredAt = unansweredBytes, time.Now().Add(50*time.Millisecond-silenceTime)
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
	defer cancel()
	_, err := publisher.send(ctx, "q", nil, true, nil)
	if failure, ok := err.(*Error); !ok || !failure.Retryable() || !strings.Contains(err.Error(), "Cell a: ") {
		t.Errorf("Got %v", err)
	}
}

func TestErrorNamesTheCellThatHasNotAcceptedAMessage(t *testing.T) {
	client, err := NewClient(Options{Address: "a=127.0.0.1:1;b=127.0.0.1:1;pin:q=b", Timeout: time.Millisecond})
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	if _, err := client.Publish(context.Background(), NewMessage("q", "x")); !strings.HasPrefix(fmt.Sprint(err), "Cell b: ") {
		t.Errorf("Got %v", err)
	}
}

func TestTheCAVariableAppliesUnlessTLSHasItsOwnAuthorities(t *testing.T) {
	t.Setenv("VEZ_TLS_CA_CERT", "missing.pem")
	if _, err := NewClient(Options{Address: "https://host", TLS: &tls.Config{ServerName: "broker"}}); err == nil {
		t.Error("the variable was ignored")
	}
	cellsOf(t, Options{Address: "https://host", TLS: &tls.Config{RootCAs: x509.NewCertPool()}})
}
