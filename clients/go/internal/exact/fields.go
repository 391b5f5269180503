// Package exact finds what encoding/json changes or drops in silence. Its errors name fields, but never contain values.
package exact

import (
	"cmp"
	"encoding"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"
)

var (
	timeType     = reflect.TypeFor[time.Time]()
	anyType      = reflect.TypeFor[any]()
	marshalers   = []reflect.Type{reflect.TypeFor[json.Marshaler](), reflect.TypeFor[encoding.TextMarshaler]()}
	unmarshalers = []reflect.Type{reflect.TypeFor[json.Unmarshaler](), reflect.TypeFor[encoding.TextUnmarshaler]()}
	descriptions sync.Map // From reflect.Type to *description.
)

// problem is an error at a path within the payload.
type problem struct{ path, text string }

func problemf(format string, values ...any) *problem {
	return &problem{text: fmt.Sprintf(format, values...)}
}

func (p *problem) within(format string, part any) *problem {
	p.path = fmt.Sprintf(format, part) + p.path
	return p
}

func (p *problem) asError() error {
	if p == nil {
		return nil
	}
	return fmt.Errorf("payload%s %s", p.path, p.text)
}

// field is a member of a JSON object.
type field struct {
	name                           string
	kind                           reflect.Type
	isTagged, isOptional, isQuoted bool
	depth                          int
}

// description is how encoding/json treats a type.
type description struct {
	encodesItself, decodesItself bool
	fields                       []field
}

func describe(kind reflect.Type) *description {
	if known, ok := descriptions.Load(kind); ok {
		return known.(*description)
	}
	implements := reflect.PointerTo(kind).Implements
	made := &description{slices.ContainsFunc(marshalers, implements), slices.ContainsFunc(unmarshalers, implements), nil}
	if kind.Kind() == reflect.Struct {
		all := fieldsOf(kind, nil, false)
		slices.SortStableFunc(all, func(a, b field) int { return cmp.Compare(a.rank(), b.rank()) })
		for _, each := range all {
			if !slices.ContainsFunc(made.fields, func(other field) bool { return other.name == each.name }) {
				made.fields = append(made.fields, each)
			}
		}
	}
	descriptions.Store(kind, made)
	return made
}

// rank orders fields with the same name, of which the first hides the others.
func (f field) rank() int {
	if f.isTagged {
		return 2 * f.depth
	}
	return 2*f.depth + 1
}

// fieldsOf includes the fields of embedded structs.
func fieldsOf(kind reflect.Type, outer []reflect.Type, isOptional bool) (fields []field) {
	if slices.Contains(outer, kind) {
		return nil
	}
	for i := range kind.NumField() {
		each := kind.Field(i)
		name, _, _ := strings.Cut(each.Tag.Get("json"), ",")
		target, isPointer := each.Type, each.Type.Kind() == reflect.Pointer
		if isPointer {
			target = target.Elem()
		}
		switch {
		case !isEncoded(each):
		case each.Anonymous && name == "" && target.Kind() == reflect.Struct:
			fields = append(fields, fieldsOf(target, append(outer, kind), isOptional || isPointer)...)
		default:
			fields = append(fields, field{
				name: cmp.Or(name, each.Name), kind: each.Type, depth: len(outer), isTagged: name != "",
				isOptional: isOptional || isPointer || isOmittable(each), isQuoted: hasOption(each, "string"),
			})
		}
	}
	return fields
}

func isEncoded(each reflect.StructField) bool {
	kind := each.Type
	if kind.Kind() == reflect.Pointer {
		kind = kind.Elem()
	}
	return each.Tag.Get("json") != "-" && (each.IsExported() || each.Anonymous && kind.Kind() == reflect.Struct)
}

func isOmittable(each reflect.StructField) bool {
	return hasOption(each, "omitempty") || hasOption(each, "omitzero")
}

func hasOption(each reflect.StructField, option string) bool {
	return strings.Contains(each.Tag.Get("json")+",", ","+option+",")
}
