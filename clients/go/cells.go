package vez

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"net/url"
	"regexp"
	"strings"
	"sync"
	"unicode/utf8"
)

var (
	cellEntry = regexp.MustCompile(`^([\w.-]{1,64})\s*=\s*([^=]+)$`)
	pinEntry  = regexp.MustCompile(`(?s)^pin:\s*(.*?)\s*=\s*([^=]*)$`)
)

// cell is an independent broker or cluster, with every queue and a subset of the tenants.
type cell struct {
	name      string // Empty for an address without names.
	logger    Logger
	nodes     *nodes
	publisher *publisher
	cells     *cells
}

// cells are the cells of a client. An address without names is a single cell.
type cells struct {
	all      []*cell
	consumed []*cell // The cells from which workers take jobs.
	pins     map[string]*cell
}

type cellLogger struct {
	name   string
	logger Logger
}

func (l cellLogger) Warn(message string, args ...any) {
	l.logger.Warn("Cell "+l.name+": "+message, args...)
}

func (l cellLogger) Error(message string, args ...any) {
	l.logger.Error("Cell "+l.name+": "+message, args...)
}

func newCells(options Options) (*cells, error) {
	c := &cells{pins: map[string]*cell{}}
	addresses := []string{options.Address}
	if !strings.ContainsAny(options.Address, "=;") {
		c.all = []*cell{{}}
	} else if parsed, err := c.parse(options.Address); err != nil {
		return nil, err
	} else {
		addresses = parsed
	}
	if c.consumed == nil {
		c.consumed = c.all
	}
	for i, each := range c.all {
		if each.cells, each.logger = c, options.Logger; each.name != "" {
			each.logger = cellLogger{each.name, options.Logger}
		}
		apiKey, err := c.apiKey(options.APIKey, each.name)
		if err != nil {
			return nil, err
		}
		if strings.IndexFunc(apiKey, func(c rune) bool { return c <= ' ' || c > '~' }) >= 0 {
			return nil, invalid("APIKey must contain only printable ASCII characters, without line breaks")
		}
		config := options.TLS
		if strings.HasPrefix(addresses[i], "http://") && strings.Contains(options.Address, "https://") {
			config = nil // It is for the other cells.
		}
		if each.nodes, err = newNodes(addresses[i], apiKey, config, each.logger); err != nil {
			return nil, err
		}
		each.publisher = newPublisher(each.nodes, options, each.logger)
		each.publisher.cell, each.publisher.isOneOfSeveral = each.name, len(c.all) > 1
	}
	return c, nil
}

// parse reads the entries of an address with named cells, and returns the address of each cell.
func (c *cells) parse(address string) (addresses []string, err error) {
	byName := map[string]*cell{}
	var others []string
	for _, entry := range strings.Split(address, ";") {
		entry = strings.TrimSpace(entry)
		match := cellEntry.FindStringSubmatch(entry)
		if match != nil && byName[match[1]] == nil && match[1] != "pin" && match[1] != "consume" {
			byName[match[1]] = &cell{name: match[1]}
			c.all, addresses = append(c.all, byName[match[1]]), append(addresses, match[2])
		} else if entry != "" {
			others = append(others, entry)
		}
	}
	for _, entry := range others {
		if match := pinEntry.FindStringSubmatch(entry); match != nil {
			key, err := url.PathUnescape(match[1])
			isOneKey := err == nil && key != "" && utf8.ValidString(key) && !strings.Contains(match[1], ",")
			if !isOneKey || c.pins[key] != nil || byName[match[2]] == nil {
				return nil, invalid(
					"Address: expected a pin with a known cell and a single, unique, percent-encoded key, but got %q", entry)
			}
			c.pins[key] = byName[match[2]]
		} else if strings.HasPrefix(entry, "consume:") && c.consumed == nil {
			isConsumed := map[*cell]bool{}
			for _, name := range strings.Split(strings.TrimPrefix(entry, "consume:"), ",") {
				if found := byName[strings.TrimSpace(name)]; found == nil {
					return nil, invalid("Address: expected the names of known cells, but got %q", entry)
				} else if !isConsumed[found] {
					c.consumed, isConsumed[found] = append(c.consumed, found), true
				}
			}
		} else {
			return nil, invalid("Address: expected NAME=ADDRESSES with a unique name, pin:KEY=NAME, "+
				"or a single consume:NAME,NAME, separated by semicolons, but got %q", entry)
		}
	}
	if c.all == nil {
		return nil, invalid("Address: expected at least one cell, such as a=https://node1;b=https://node2, but got %q", address)
	}
	return addresses, nil
}

// apiKey returns the key of a cell, from a key for all cells or from a list a=KEY;b=KEY. Errors never contain a key.
func (c *cells) apiKey(text, name string) (string, error) {
	isList := strings.Contains(text, ";")
	for _, each := range c.all {
		isList = isList || strings.HasPrefix(text, each.name+"=")
	}
	if !isList || name == "" {
		return text, nil
	}
	var own []string
	for _, entry := range strings.Split(text, ";") {
		if cell, key, found := strings.Cut(entry, "="); found && strings.TrimSpace(cell) == name {
			own = append(own, strings.TrimSpace(key))
		}
	}
	if len(own) != 1 {
		return "", invalid("APIKey must have exactly one %s=KEY entry (separated by semicolons), but has %d", name, len(own))
	}
	return own[0], nil
}

// of returns the cell of a tenant, or of the queue if the tenant is empty. Without a pin, that is the cell with the highest
// SHA-256 of its name, a zero byte and the key (rendezvous hashing).
func (c *cells) of(queue, tenant string) *cell {
	if len(c.all) == 1 {
		return c.all[0]
	}
	key := first(tenant, queue)
	best := c.pins[key]
	if best != nil {
		return best
	}
	var highest [sha256.Size]byte
	for _, each := range c.all {
		if score := sha256.Sum256([]byte(each.name + "\x00" + key)); bytes.Compare(score[:], highest[:]) >= 0 {
			best, highest = each, score
		}
	}
	return best
}

func (c *cell) warn(format string, values ...any) {
	c.logger.Warn(fmt.Sprintf(format, values...))
}

// checkStays checks a valid message without a tenant that must be published in this cell, with its job or batch.
func (c *cell) checkStays(message Message) error {
	home := c.cells.of(message.queue, "")
	if home == c {
		return nil
	}
	if given, err := message.draft(); err != nil || given.UniqueKey == "" { // Ignores the random key of a follow-up.
		return err
	}
	return invalid("queue %s belongs to cell %s, but this message stays in cell %s with its job or batch, where its unique "+
		"key would not be found. Pin both queues to one cell, or use a tenant", message.queue, home.name, c.name)
}

// divide returns the part of a concurrency for each of the consumed cells.
func (c *cells) divide(concurrency int) ([]int, error) {
	count := len(c.consumed)
	if concurrency < count {
		return nil, invalid("concurrency must be at least %d, one per cell, but is %d. Raise it, or choose cells "+
			"with consume:NAME in the address", count, concurrency)
	}
	offset := rand.IntN(count) // So that many workers spread their remainders evenly.
	parts := make([]int, count)
	for i := range parts {
		parts[i] = (concurrency + (i+offset)%count) / count
	}
	return parts, nil
}

// inParallel calls a function for each cell, and returns the errors in the order of the cells.
func inParallel(cells []*cell, call func(index int, cell *cell) error) []error {
	errs := make([]error, len(cells))
	var others sync.WaitGroup
	for i := 1; i < len(cells); i++ {
		others.Add(1)
		go func(i int) {
			defer others.Done()
			errs[i] = call(i, cells[i])
		}(i)
	}
	errs[0] = call(0, cells[0])
	others.Wait()
	return errs
}
