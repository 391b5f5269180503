package exact

import (
	"bytes"
	"encoding/json"
	"math"
	"reflect"
	"strings"
	"time"
	"unicode/utf8"
)

// Marshal is like json.Marshal, but writes nil slices and maps as empty ones, because other languages tell them from null.
func Marshal(value any) ([]byte, error) {
	encoded, err := json.Marshal(value) // Also rejects cycles.
	if err != nil || value == nil || !bytes.Contains(encoded, []byte("null")) {
		return encoded, err
	}
	copied := reflect.New(reflect.TypeOf(value)).Elem()
	copied.Set(reflect.ValueOf(value))
	fill(copied)
	return json.Marshal(copied.Interface())
}

// fill replaces nil slices and maps. It copies whatever the value refers to, which belongs to the caller.
func fill(value reflect.Value) {
	kind := value.Type()
	filled := func(original reflect.Value) reflect.Value {
		copied := reflect.New(original.Type()).Elem()
		copied.Set(original)
		fill(copied)
		return copied
	}
	switch class := kind.Kind(); {
	case describe(kind).encodesItself:
	case class == reflect.Struct:
		for i := range kind.NumField() {
			if each := kind.Field(i); isEncoded(each) && !(isOmittable(each) && value.Field(i).IsZero()) {
				fill(value.Field(i))
			}
		}
	case !value.CanSet():
	case class == reflect.Pointer && !value.IsNil():
		value.Set(filled(value.Elem()).Addr())
	case class == reflect.Interface && !value.IsNil():
		value.Set(filled(value.Elem()))
	case class == reflect.Map:
		copied := reflect.MakeMapWithSize(kind, value.Len())
		for entry := value.MapRange(); entry.Next(); {
			copied.SetMapIndex(entry.Key(), filled(entry.Value()))
		}
		value.Set(copied)
	case class == reflect.Slice:
		value.Set(reflect.AppendSlice(reflect.MakeSlice(kind, 0, value.Len()), value))
		fallthrough
	case class == reflect.Array:
		for i := 0; i < value.Len() && kind.Elem().Kind() != reflect.Uint8; i++ {
			fill(value.Index(i))
		}
	}
}

// Compare returns an error for the first part of a payload that differs after decoding.
func Compare[T any](given, decoded *T) error {
	return compare(reflect.ValueOf(given), reflect.ValueOf(decoded)).asError()
}

// FindUnsupported names a float that JSON cannot represent, if that is why Marshal fails.
func FindUnsupported[T any](given *T) error {
	_, err := json.Marshal(given)
	if unsupported, ok := err.(*json.UnsupportedValueError); ok && unsupported.Value.CanFloat() {
		return Compare(given, given)
	}
	return nil
}

func compare(given, decoded reflect.Value) *problem {
	given, decoded = dereference(given), dereference(decoded)
	class, isSame := given.Kind(), true
	isList := func(value reflect.Value) bool { return value.Kind() == reflect.Slice || value.Kind() == reflect.Array }
	switch {
	case !given.IsValid() || !decoded.IsValid():
		isSame = given.IsValid() == decoded.IsValid() || given.IsValid() && given.IsZero()
	case given.CanFloat() && (math.IsNaN(given.Float()) || math.IsInf(given.Float(), 0)):
		return problemf("must be a finite number")
	case class == reflect.String && !utf8.ValidString(given.String()):
		return problemf("must be valid UTF-8. Use []byte for binary data")
	case given.Type() != decoded.Type() && (describe(given.Type()).encodesItself ||
		class != decoded.Kind() && decoded.Kind() != reflect.Float64 && !(isList(given) && isList(decoded))):
		return problemf("is a %s, but would arrive as a %s. Declare its type, or use json.RawMessage", given.Type(), decoded.Type())
	case given.Type() != decoded.Type() && decoded.Kind() == reflect.Float64: // Unmarshal has checked its digits.
	case given.Type() == timeType && given.CanInterface():
		isSame = given.Interface().(time.Time).Equal(decoded.Interface().(time.Time))
	case class == reflect.Struct:
		return compareFields(given, decoded)
	case (isList(given) || class == reflect.Map) && describe(given.Type()).encodesItself:
		isSame = hasSameJSON(given, decoded)
	case class == reflect.Slice && given.Type().Elem().Kind() == reflect.Uint8 && given.Type() == decoded.Type():
		isSame = bytes.Equal(given.Bytes(), decoded.Bytes())
	case isList(given):
		isSame = given.Len() == decoded.Len()
		for i := 0; isSame && i < given.Len(); i++ {
			if found := compare(given.Index(i), decoded.Index(i)); found != nil {
				return found.within("[%d]", i)
			}
		}
	case class == reflect.Map:
		return compareEntries(given, decoded)
	case class == reflect.String:
		isSame = given.String() == decoded.String()
	case given.Comparable():
		isSame = given.Convert(decoded.Type()).Equal(decoded)
	}
	if !isSame {
		return problemf("would arrive with another value")
	}
	return nil
}

func compareFields(given, decoded reflect.Value) *problem {
	kind := given.Type()
	isCustom := describe(kind).encodesItself
	for i := range kind.NumField() {
		var found *problem
		each := kind.Field(i)
		if isEncoded(each) {
			found = compare(given.Field(i), decoded.Field(i))
		} else if !isCustom && !given.Field(i).IsZero() && decoded.Field(i).IsZero() {
			found = problemf(`would be lost, because it is unexported or tagged with "-". Leave it empty, or have it encoded`)
		}
		if found != nil {
			if name, _, _ := strings.Cut(each.Tag.Get("json"), ","); name != "" && name != "-" {
				return found.within(".%s", name)
			}
			return found.within(".%s", each.Name)
		}
	}
	if isCustom && !hasSameJSON(given, decoded) {
		return problemf("would arrive with another value")
	}
	return nil
}

func compareEntries(given, decoded reflect.Value) *problem {
	keyType := decoded.Type().Key()
	if given.Len() != decoded.Len() || given.Type().Key().Kind() != keyType.Kind() {
		return problemf("would arrive with other keys")
	}
	for entry := given.MapRange(); entry.Next(); {
		if other := decoded.MapIndex(entry.Key().Convert(keyType)); other.IsValid() {
			if found := compare(entry.Value(), other); found != nil {
				return found.within(".%s", "*")
			}
		} else if keyType.Kind() != reflect.Struct { // Equal times, for example, need not be the same key.
			return problemf("would arrive with other keys")
		}
	}
	return nil
}

// dereference returns the zero Value for nil.
func dereference(value reflect.Value) reflect.Value {
	for value.Kind() == reflect.Pointer || value.Kind() == reflect.Interface {
		value = value.Elem()
	}
	return value
}

func hasSameJSON(given, decoded reflect.Value) bool {
	encode := func(value reflect.Value) []byte {
		pointer := reflect.New(value.Type()) // MarshalJSON may have a pointer receiver.
		pointer.Elem().Set(value)
		encoded, _ := json.Marshal(pointer.Interface())
		return encoded
	}
	return !given.CanInterface() || bytes.Equal(encode(given), encode(decoded))
}
