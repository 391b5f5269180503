package vez

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"strings"
	"testing"
)

func TestAddressWithCellsIsRejected(t *testing.T) {
	for _, address := range []string{"a=https://a1:5555,a2:5555", "a1;b1"} {
		if _, err := NewClient(Options{Address: address}); !strings.Contains(fmt.Sprint(err), "cells are no longer supported") {
			t.Errorf("Got %v for %s", err, address)
		}
	}
}

func TestTLSRequiresAnHTTPSAddress(t *testing.T) {
	if _, err := NewClient(Options{Address: "http://host", TLS: &tls.Config{}}); err == nil {
		t.Error("Expected an error")
	}
}

func TestTheCAVariableAppliesUnlessTLSHasItsOwnAuthorities(t *testing.T) {
	t.Setenv("VEZ_TLS_CA_CERT", "missing.pem")
	if _, err := NewClient(Options{Address: "https://host", TLS: &tls.Config{ServerName: "broker"}}); err == nil {
		t.Error("the variable was ignored")
	}
	if _, err := NewClient(Options{Address: "https://host", TLS: &tls.Config{RootCAs: x509.NewCertPool()}}); err != nil {
		t.Error(err)
	}
}
