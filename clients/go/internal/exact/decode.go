package exact

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

var (
	// Matches the escapes of a string in turn, and captures half of a surrogate pair.
	escapes          = regexp.MustCompile(`(?i)\\ud[89ab]..\\ud[c-f]..|(\\ud[89a-f]..)|\\.`)
	belowNanoseconds = regexp.MustCompile(`[.,]\d{9}0*[1-9]`)
)

// Unmarshal is like json.Unmarshal, but fails if a required field is missing or null, or if a value would change.
func Unmarshal(encoded []byte, target any) error {
	err := json.Unmarshal(encoded, target)
	if noPointer := (*json.InvalidUnmarshalError)(nil); errors.As(err, &noPointer) {
		return err
	} else if syntax := (*json.SyntaxError)(nil); errors.As(err, &syntax) && !json.Valid(encoded) {
		return fmt.Errorf("malformed JSON at byte %d", syntax.Offset)
	}
	found := (&reader{encoded, err != nil}).value(reflect.TypeOf(target).Elem())
	if found == nil && err != nil {
		found = problemf("has an invalid format (%T)", err) // The error's own text may quote the payload.
	}
	return found.asError()
}

// reader checks well-formed JSON against a type, in one pass.
type reader struct {
	rest []byte

	// hasFailed makes it decode each value on its own, because the errors of json.Unmarshal often name no field.
	hasFailed bool
}

// peek returns the first byte of the next token.
func (r *reader) peek() byte {
	for r.rest[0] <= ' ' || r.rest[0] == ',' || r.rest[0] == ':' {
		r.rest = r.rest[1:]
	}
	return r.rest[0]
}

// skip returns the next value.
func (r *reader) skip() []byte {
	r.peek()
	start := r.rest
	for depth := 0; ; {
		size := 1
		switch r.peek() {
		case '{', '[':
			depth++
		case '}', ']':
			depth--
		case '"':
			for ; r.rest[size] != '"'; size++ {
				if r.rest[size] == '\\' {
					size++
				}
			}
			size++
		default:
			if size = bytes.IndexAny(r.rest, ",]} \t\r\n"); size < 0 {
				size = len(r.rest)
			}
		}
		if r.rest = r.rest[size:]; depth == 0 {
			return start[:len(start)-len(r.rest)]
		}
	}
}

// more consumes the end of an object or array, if that is next.
func (r *reader) more() bool {
	if next := r.peek(); next != '}' && next != ']' {
		return true
	}
	r.rest = r.rest[1:]
	return false
}

func (r *reader) key() (key string, isValid bool) {
	token := r.skip()
	if bytes.IndexByte(token, '\\') < 0 {
		return string(token[1 : len(token)-1]), utf8.Valid(token)
	}
	var unescaped string
	err := json.Unmarshal(token, &unescaped)
	return unescaped, err == nil && isUnicode(token)
}

func (r *reader) value(kind reflect.Type) *problem {
	next, class := r.peek(), kind.Kind()
	isAny := class == reflect.Interface && kind.NumMethod() == 0
	switch {
	case next == 'n':
		if r.skip(); class != reflect.Pointer && class != reflect.Interface && !keepsNull(kind) {
			return problemf("must not be null. If it is optional, make it a pointer")
		}
		return nil
	case class == reflect.Pointer:
		return r.value(kind.Elem())
	case describe(kind).decodesItself:
	case next == '{' && class == reflect.Struct:
		return r.object(describe(kind).fields)
	case next == '{' && class == reflect.Map:
		return r.entries(kind.Elem())
	case next == '{' && isAny:
		return r.entries(anyType)
	case next == '[' && (class == reflect.Slice || class == reflect.Array):
		count, found := r.elements(kind.Elem())
		if found == nil && class == reflect.Array && count != kind.Len() {
			return problemf("must have %d elements", kind.Len())
		}
		return found
	case next == '[' && isAny:
		_, found := r.elements(anyType)
		return found
	}
	token := r.skip()
	isFloat := (isAny || class == reflect.Float32 || class == reflect.Float64) && !describe(kind).decodesItself
	switch {
	case r.hasFailed && json.Unmarshal(token, reflect.New(kind).Interface()) != nil:
		return problemf("must be a valid %s", kind)
	case next == '"' && kind != reflect.TypeFor[json.RawMessage]() && !isUnicode(token):
		return problemf("must be valid Unicode")
	case kind == timeType && belowNanoseconds.Match(token):
		return problemf("is more precise than a time.Time")
	case isFloat && (next == '-' || '0' <= next && next <= '9') && !fitsFloat(string(token), class):
		return problemf("would be rounded. Give it an integer type, or json.Number")
	}
	return nil
}

func (r *reader) object(fields []field) *problem {
	isSeen := make([]bool, len(fields))
	for r.rest = r.rest[1:]; r.more(); {
		key, _ := r.key()
		i := slices.IndexFunc(fields, func(each field) bool { return each.name == key })
		if i < 0 {
			i = slices.IndexFunc(fields, func(each field) bool { return strings.EqualFold(each.name, key) })
		}
		if i < 0 {
			r.skip() // A newer producer may have added it.
			continue
		}
		var found *problem
		switch each := fields[i]; {
		case each.isTagged && each.name != key:
			found = problemf("would be set by %q, which differs in case", key)
		case isSeen[i]:
			found = problemf("occurs twice")
		case r.peek() == 'n' && each.isOptional, r.peek() == '"' && each.isQuoted && !r.hasFailed:
			r.skip()
		case r.peek() != 'n' && each.isQuoted && r.hasFailed:
			var text string
			if json.Unmarshal(r.skip(), &text) != nil || json.Unmarshal([]byte(text), reflect.New(each.kind).Interface()) != nil {
				found = problemf("must be a string with a valid %s", each.kind)
			}
		default:
			found = r.value(each.kind)
		}
		if isSeen[i] = true; found != nil {
			return found.within(".%s", fields[i].name)
		}
	}
	for i, each := range fields {
		if !isSeen[i] && !each.isOptional {
			return problemf("is missing. If it is optional, make it a pointer or tag it with omitempty").within(".%s", each.name)
		}
	}
	return nil
}

func (r *reader) entries(kind reflect.Type) *problem {
	isSeen := map[string]bool{}
	for r.rest = r.rest[1:]; r.more(); {
		key, isValid := r.key()
		if !isValid || isSeen[key] {
			return problemf("has a key that occurs twice or is not valid Unicode")
		}
		isSeen[key] = true
		if found := r.value(kind); found != nil {
			return found.within(".%s", "*") // The keys of a map are data.
		}
	}
	return nil
}

func (r *reader) elements(kind reflect.Type) (count int, _ *problem) {
	for r.rest = r.rest[1:]; r.more(); count++ {
		if found := r.value(kind); found != nil {
			return 0, found.within("[%d]", count)
		}
	}
	return count, nil
}

// keepsNull is true for types such as json.RawMessage and uuid.NullUUID.
func keepsNull(kind reflect.Type) bool {
	value := reflect.New(kind).Interface()
	if !describe(kind).decodesItself || json.Unmarshal([]byte("null"), value) != nil {
		return false
	}
	encoded, _ := json.Marshal(value)
	return string(encoded) == "null" || !describe(kind).encodesItself
}

func isUnicode(token []byte) bool {
	isHalf := func(match [][]byte) bool { return match[1] != nil }
	mayHaveHalf := bytes.Contains(token, []byte(`\ud`)) || bytes.Contains(token, []byte(`\uD`))
	return utf8.Valid(token) && !(mayHaveHalf && slices.ContainsFunc(escapes.FindAllSubmatch(token, -1), isHalf))
}

// fitsFloat returns whether the nearest float has all digits of a number.
func fitsFloat(number string, class reflect.Kind) bool {
	bits := 64
	if class == reflect.Float32 {
		bits = 32
	}
	value, err := strconv.ParseFloat(number, bits)
	digits := digitsOf(number)
	return err == nil && (digits == digitsOf(strconv.FormatFloat(value, 'e', -1, bits)) ||
		digits == digitsOf(strconv.FormatFloat(value, 'e', len(digits)-1, bits)))
}

func digitsOf(number string) string {
	mantissa, _, _ := strings.Cut(strings.ToLower(number), "e")
	return strings.Trim(strings.Replace(mantissa, ".", "", 1), "-0")
}
