package vez

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"net/url"
	"os"
	"strconv"
	"strings"
)

const defaultPort = "5555"

// parseAddress returns HOST:PORT of each node, and whether they use TLS.
func parseAddress(addresses string) (targets []string, isSecure bool, err error) {
	if strings.ContainsAny(addresses, "=;") {
		return nil, false, fmt.Errorf("invalid address %q; cells are no longer supported: list the nodes of one cluster, "+
			"separated by commas, and scale out with Raft groups", addresses)
	}
	scheme := "http"
	for i, part := range strings.Split(addresses, ",") {
		text := strings.TrimSpace(part)
		if !strings.Contains(text, "://") {
			text = scheme + "://" + text
		}
		address, err := url.Parse(text)
		if err != nil || (address.Scheme != "http" && address.Scheme != "https") || address.Hostname() == "" ||
			strings.Trim(address.Path, "/") != "" || address.RawQuery != "" || address.User != nil {
			return nil, false, fmt.Errorf("invalid address %q; use http://HOST:PORT", part)
		}
		if i > 0 && address.Scheme != scheme {
			return nil, false, fmt.Errorf(
				"cannot mix http:// and https:// addresses: %s", addresses)
		}
		scheme = address.Scheme
		port := address.Port()
		if port == "" {
			port = defaultPort
		}
		if number, err := strconv.ParseUint(port, 10, 16); err != nil || number == 0 {
			return nil, false, fmt.Errorf("invalid address %q; use a port from 1 to 65535", part)
		}
		targets = append(targets, net.JoinHostPort(address.Hostname(), port))
	}
	return targets, scheme == "https", nil
}

// areLoopback returns whether all targets are this machine, without a DNS lookup.
func areLoopback(targets []string) bool {
	for _, target := range targets {
		host, _, _ := net.SplitHostPort(strings.ToLower(target))
		if !strings.HasSuffix("."+host, ".localhost") && !net.ParseIP(host).IsLoopback() {
			return false
		}
	}
	return true
}

// withRootCAs returns a configuration that trusts the authorities in a file, unless the name is empty or config has its own.
func withRootCAs(config *tls.Config, file string) (*tls.Config, error) {
	if config == nil {
		config = &tls.Config{}
	}
	if file == "" || config.RootCAs != nil {
		return config, nil
	}
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	authorities := x509.NewCertPool()
	if !authorities.AppendCertsFromPEM(text) {
		return nil, fmt.Errorf("%s contains no PEM certificates", file)
	}
	config = config.Clone()
	config.RootCAs = authorities
	return config, nil
}
