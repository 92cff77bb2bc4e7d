package ditto

import (
	"bytes"
	"encoding"
	"encoding/binary"
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"fmt"
	"math"
	"math/big"
	"reflect"
	"strconv"
	"strings"
	"sync"
	"time"
	"unicode/utf8"

	"github.com/fxamacker/cbor/v2"
)

// encodeValue writes the CBOR of what encoding/json would write. Its error has the given code, and begins with the name.
func encodeValue(value any, name string, code ErrorCode) ([]byte, error) {
	e := valueEncoder{data: make([]byte, 0, 64)}
	if err := e.any(value, 0); err != nil {
		return nil, newError(code, "%s cannot be stored: %v", name, err)
	}
	return e.data, nil
}

var (
	errTooDeep = errors.New("a value contains itself, or is nested too deeply")
	errNotUTF8 = errors.New("the string is not valid UTF-8; pass it as a []byte")
)

func errTooWide(number any) error {
	return fmt.Errorf("%v does not fit into a signed integer of 64 bits", number)
}

type valueEncoder struct {
	data []byte
	// field is the name of the innermost field that is being written, for warnings.
	field string
}

// any writes the most common types without reflection.
func (e *valueEncoder) any(value any, depth int) error {
	if depth > maxDepth {
		return errTooDeep
	}
	switch value := value.(type) {
	case string:
		return e.text(value)
	case int:
		return e.integer(int64(value))
	case int64:
		return e.integer(value)
	case float64:
		return e.float(value)
	case cbor.Tag, cbor.SimpleValue:
		return fmt.Errorf("a document cannot hold a %T", value)
	case Document:
		if value == nil {
			return e.null()
		}
		e.head(cborMap, uint64(len(value)))
		outer := e.field
		for name, child := range value {
			err := e.key(name)
			if err == nil {
				err = e.any(child, depth+1)
			}
			if err != nil {
				return inField(name, err)
			}
		}
		e.field = outer
		return nil
	}
	return e.value(reflect.ValueOf(value), depth)
}

func (e *valueEncoder) value(value reflect.Value, depth int) error {
	switch kind := value.Kind(); {
	case depth > maxDepth:
		return errTooDeep
	case kind == reflect.Invalid:
		return e.null()
	case kind == reflect.Pointer:
		return e.value(value.Elem(), depth+1)
	case kind == reflect.Interface:
		return e.any(value.Interface(), depth+1)
	}
	info := infoOf(value.Type())
	if info.writing == formPlain || !value.CanInterface() {
		return e.plain(value, info, depth)
	}
	switch info.writing {
	case formTime:
		return e.time(value.Interface().(time.Time))
	case formBigInt:
		number := pointerTo(value).(*big.Int)
		if !number.IsInt64() {
			return errTooWide(number)
		}
		return e.integer(number.Int64())
	case formNumber:
		return e.number(value.String())
	case formRawJSON:
		if value.IsNil() {
			return e.null()
		}
		return e.json(value.Bytes(), depth)
	case formCBOR:
		return e.cborMarshaler(pointerTo(value).(cbor.Marshaler), depth)
	case formJSONStream:
		text, err := jsonv2.Marshal(pointerTo(value), json.DefaultOptionsV1(), jsontext.AllowInvalidUTF8(false))
		if err != nil {
			return fmt.Errorf("MarshalJSONTo of %v has failed: %w", value.Type(), err)
		}
		return e.json(text, depth)
	case formJSON:
		return e.jsonMarshaler(value, info, depth)
	}
	text, err := textOf(value)
	if err != nil {
		return fmt.Errorf("MarshalText of %v has failed: %w", value.Type(), err)
	}
	return e.text(string(text))
}

// textOf prefers MarshalText, because a type that overrides it may still inherit AppendText.
func textOf(value reflect.Value) ([]byte, error) {
	pointer := pointerTo(value)
	if marshaler, ok := pointer.(encoding.TextMarshaler); ok {
		return marshaler.MarshalText()
	}
	return pointer.(encoding.TextAppender).AppendText(nil)
}

func (e *valueEncoder) plain(value reflect.Value, info *typeInfo, depth int) error {
	switch kind := value.Kind(); {
	case kind == reflect.String:
		return e.text(value.String())
	case kind == reflect.Bool && value.Bool():
		e.data = append(e.data, cborTrue)
	case kind == reflect.Bool:
		e.data = append(e.data, cborFalse)
	case value.CanInt():
		return e.integer(value.Int())
	case value.CanUint() && value.Uint() > math.MaxInt64:
		return errTooWide(value.Uint())
	case value.CanUint():
		return e.integer(int64(value.Uint()))
	case value.CanFloat():
		return e.float(value.Float())
	case (kind == reflect.Slice || kind == reflect.Map) && value.IsNil():
		return e.null()
	case kind == reflect.Slice, kind == reflect.Array:
		return e.sequence(value, depth)
	case kind == reflect.Map:
		return e.entries(value, depth)
	case kind == reflect.Struct:
		return e.structure(value, info, depth)
	default:
		return fmt.Errorf("JSON has no form for the type %v", value.Type())
	}
	return nil
}

func (e *valueEncoder) sequence(value reflect.Value, depth int) error {
	if element := value.Type().Elem(); element.Kind() == reflect.Uint8 && infoOf(element).writing == formPlain {
		if value.Kind() == reflect.Array {
			value = reflect.ValueOf(pointerTo(value)).Elem() // Bytes needs an address
		}
		e.head(cborBytes, uint64(value.Len()))
		e.data = append(e.data, value.Bytes()...)
		return nil
	}
	e.head(cborArray, uint64(value.Len()))
	for i := range value.Len() {
		if err := e.value(value.Index(i), depth+1); err != nil {
			return inElement(i, err)
		}
	}
	return nil
}

func (e *valueEncoder) entries(value reflect.Value, depth int) error {
	e.head(cborMap, uint64(value.Len()))
	outer, names := e.field, map[string]bool{}
	for entry := value.MapRange(); entry.Next(); {
		name, err := nameOfKey(entry.Key())
		if err != nil {
			return err
		}
		if names[name] {
			return fmt.Errorf("two keys of the map have the text %q", name)
		}
		names[name] = true
		if err := e.member(name, entry.Value(), false, depth); err != nil {
			return err
		}
	}
	e.field = outer
	return nil
}

func nameOfKey(key reflect.Value) (string, error) {
	if key.Kind() == reflect.Interface {
		key = key.Elem()
	}
	if key = reflect.Indirect(key); !key.IsValid() {
		return "", errors.New("a key of the map is nil")
	}
	switch pointer := reflect.PointerTo(key.Type()); {
	case pointer.Implements(reflect.TypeFor[encoding.TextMarshaler]()),
		pointer.Implements(reflect.TypeFor[encoding.TextAppender]()):
		text, err := textOf(key)
		return string(text), err
	case key.Kind() == reflect.String:
		return key.String(), nil
	case key.CanInt():
		return strconv.FormatInt(key.Int(), 10), nil
	case key.CanUint():
		return strconv.FormatUint(key.Uint(), 10), nil
	}
	return "", fmt.Errorf("a key must be a string, an integer or an encoding.TextMarshaler, and not a %v", key.Type())
}

func (e *valueEncoder) structure(value reflect.Value, info *typeInfo, depth int) error {
	if info.isOpaque && !value.IsZero() {
		return fmt.Errorf("%v has no exported field and no MarshalJSON, so its content would be lost", value.Type())
	}
	type member struct {
		*structField
		value reflect.Value
	}
	members := make([]member, 0, len(info.fields))
	for i := range info.fields {
		field := &info.fields[i]
		child, err := value.FieldByIndexErr(field.index) // fails inside an embedded pointer that is nil
		if info.isArray || err == nil && !field.omits(child) {
			members = append(members, member{field, child})
		}
	}
	if info.isArray {
		e.head(cborArray, uint64(len(members)))
		for i, m := range members {
			if err := e.value(m.value, depth+1); err != nil {
				return inElement(i, err)
			}
		}
		return nil
	}
	e.head(cborMap, uint64(len(members)))
	outer := e.field
	for _, m := range members {
		if err := e.member(m.name, m.value, m.isQuoted, depth); err != nil {
			return err
		}
	}
	e.field = outer
	return nil
}

func (f *structField) omits(value reflect.Value) bool {
	return f.omitEmpty && isEmpty(value) || f.omitZero && isZero(value)
}

func isEmpty(value reflect.Value) bool {
	switch value.Kind() {
	case reflect.Array, reflect.Map, reflect.Slice, reflect.String:
		return value.Len() == 0
	case reflect.Struct:
		return false
	}
	return value.IsZero()
}

func isZero(value reflect.Value) bool {
	type zeroer interface{ IsZero() bool }
	switch t := value.Type(); {
	case !value.CanInterface():
	case t.Implements(reflect.TypeFor[zeroer]()):
		held := reflect.ValueOf(value.Interface())
		return !reflect.Indirect(held).IsValid() || held.Interface().(zeroer).IsZero()
	case reflect.PointerTo(t).Implements(reflect.TypeFor[zeroer]()):
		return pointerTo(value).(zeroer).IsZero()
	}
	return value.IsZero()
}

func (e *valueEncoder) member(name string, value reflect.Value, isQuoted bool, depth int) error {
	err := e.key(name)
	if err == nil && isQuoted {
		err = e.quoted(reflect.Indirect(value), depth+1)
	} else if err == nil {
		err = e.value(value, depth+1)
	}
	return inField(name, err)
}

// quoted writes a field with the option string, which a type that encodes itself ignores.
func (e *valueEncoder) quoted(value reflect.Value, depth int) error {
	if !value.IsValid() {
		return e.null()
	}
	if form := infoOf(value.Type()).writing; form != formPlain && form != formNumber {
		return e.value(value, depth)
	}
	if value.Kind() == reflect.String && !utf8.ValidString(value.String()) {
		return errNotUTF8
	}
	text, err := json.Marshal(value.Interface())
	if err != nil {
		return err
	}
	return e.text(string(text))
}

func (e *valueEncoder) cborMarshaler(marshaler cbor.Marshaler, depth int) error {
	var tree any
	data, err := marshaler.MarshalCBOR()
	if err == nil {
		err = decoder.Unmarshal(data, &tree)
	}
	if err != nil {
		return fmt.Errorf("MarshalCBOR of %T has failed: %w", marshaler, err)
	}
	return e.any(tree, depth+1)
}

func (e *valueEncoder) jsonMarshaler(value reflect.Value, info *typeInfo, depth int) error {
	var embedded reflect.Value
	if info.embeddedTime != nil {
		embedded, _ = value.FieldByIndexErr(info.embeddedTime)
		if embedded = reflect.Indirect(embedded); !embedded.IsValid() {
			return e.null() // the promoted method would panic
		}
	}
	text, err := pointerTo(value).(json.Marshaler).MarshalJSON()
	if err != nil {
		return fmt.Errorf("MarshalJSON of %v has failed: %w", value.Type(), err)
	}
	if embedded.IsValid() && isJSONOf(embedded.Interface().(time.Time), text) {
		return e.time(embedded.Interface().(time.Time))
	}
	return e.json(text, depth)
}

func (e *valueEncoder) json(text []byte, depth int) error {
	if !json.Valid(text) || !utf8.Valid(text) {
		return fmt.Errorf("%.40q is not valid JSON", text)
	}
	var tree any
	parser := json.NewDecoder(bytes.NewReader(text))
	parser.UseNumber()
	if err := parser.Decode(&tree); err != nil {
		return err
	}
	return e.any(tree, depth+1)
}

// number writes the text of a JSON number. It is an integer if it has no fraction and no exponent.
func (e *valueEncoder) number(text string) error {
	if text == "" {
		return e.integer(0)
	}
	if !isJSONNumber(text) {
		return fmt.Errorf("%.40q is not a number", text)
	}
	if integer, err := strconv.ParseInt(text, 10, 64); err == nil {
		return e.integer(integer)
	}
	nearest, err := strconv.ParseFloat(text, 64)
	if err != nil {
		return fmt.Errorf("%.40s does not fit into a float of 64 bits", text)
	}
	// encoding/json writes a float below 1e21 as an integer, so a wide integer is accepted if no digit of it changes.
	if significantDigits(text) != significantDigits(strconv.FormatFloat(nearest, 'e', -1, 64)) {
		if !strings.ContainsAny(text, ".eE") {
			return errTooWide(text)
		}
		e.warnOnce("The number in the field %s has more digits than a float holds, and is stored as the nearest one")
	}
	return e.float(nearest)
}

func isJSONNumber(text string) bool {
	return strings.Trim(text, "+-.0123456789eE") == "" && json.Valid([]byte(text))
}

func significantDigits(number string) string {
	mantissa, _, _ := strings.Cut(strings.ToLower(number), "e")
	return strings.Trim(strings.Replace(mantissa, ".", "", 1), "-0")
}

func (e *valueEncoder) key(name string) error {
	e.field = name
	return e.text(name)
}

func (e *valueEncoder) text(text string) error {
	if !utf8.ValidString(text) {
		return errNotUTF8
	}
	e.head(cborText, uint64(len(text)))
	e.data = append(e.data, text...)
	return nil
}

func (e *valueEncoder) integer(number int64) error {
	if number < 0 {
		e.head(cborNegative, uint64(^number))
	} else {
		e.head(cborUnsigned, uint64(number))
	}
	return nil
}

func (e *valueEncoder) float(number float64) error {
	e.data = binary.BigEndian.AppendUint64(append(e.data, cborFloat64), math.Float64bits(number))
	return nil
}

func (e *valueEncoder) null() error {
	e.data = append(e.data, cborNull)
	return nil
}

func (e *valueEncoder) head(major byte, argument uint64) {
	switch {
	case argument < wideArgument:
		e.data = append(e.data, major|byte(argument))
	case argument <= math.MaxUint8:
		e.data = append(e.data, major|wideArgument, byte(argument))
	case argument <= math.MaxUint16:
		e.data = binary.BigEndian.AppendUint16(append(e.data, major|(wideArgument+1)), uint16(argument))
	case argument <= math.MaxUint32:
		e.data = binary.BigEndian.AppendUint32(append(e.data, major|(wideArgument+2)), uint32(argument))
	default:
		e.data = binary.BigEndian.AppendUint64(append(e.data, major|(wideArgument+3)), argument)
	}
}

// maxWarnings bounds warnings, which starts anew when it is full.
const maxWarnings = 256

var (
	warningsMutex sync.Mutex
	warnings      = map[string]bool{}
)

// warnOnce logs a warning about the present field, whose name replaces the verb of the format.
func (e *valueEncoder) warnOnce(format string) {
	if warning := fmt.Sprintf(format, e.field); isNewWarning(warning) {
		LogWarning(warning)
	}
}

func isNewWarning(warning string) bool {
	warningsMutex.Lock()
	defer warningsMutex.Unlock()
	if warnings[warning] {
		return false
	}
	if len(warnings) == maxWarnings {
		clear(warnings)
	}
	warnings[warning] = true
	return true
}
