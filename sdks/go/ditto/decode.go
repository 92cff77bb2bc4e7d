package ditto

import (
	"bytes"
	"cmp"
	"encoding"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"math"
	"math/big"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/fxamacker/cbor/v2"
)

// A storedValue is one item of the engine's CBOR, which is well-formed, and has no tags and no indefinite lengths.
type storedValue []byte

func (s storedValue) major() byte { return s[0] &^ 0x1f }

func (s storedValue) isNull() bool { return s[0] == cborNull }

// head returns the item's argument, and what follows that.
func (s storedValue) head() (argument uint64, rest storedValue) {
	short := s[0] & 0x1f
	if short < wideArgument {
		return uint64(short), s[1:]
	}
	end := 1 + 1<<(short-wideArgument)
	for _, next := range s[1:end] {
		argument = argument<<8 | uint64(next)
	}
	return argument, s[end:]
}

// content returns the bytes of a text or of a byte string.
func (s storedValue) content() []byte {
	_, rest := s.head()
	return rest
}

// cut splits the first item from a sequence of items.
func (s storedValue) cut() (first, rest storedValue) {
	rest = s
	for left := uint64(1); left > 0; left-- {
		major := rest.major()
		var argument uint64
		switch argument, rest = rest.head(); major {
		case cborBytes, cborText:
			rest = rest[argument:]
		case cborArray:
			left += argument
		case cborMap:
			left += 2 * argument
		}
	}
	return s[:len(s)-len(rest)], rest
}

func (s storedValue) elements() iter.Seq2[int, storedValue] {
	return func(yield func(int, storedValue) bool) {
		var element storedValue
		for i, rest := 0, storedValue(s.content()); len(rest) > 0; i++ {
			if element, rest = rest.cut(); !yield(i, element) {
				return
			}
		}
	}
}

func (s storedValue) entries() iter.Seq2[storedValue, storedValue] {
	return func(yield func(storedValue, storedValue) bool) {
		var key, value storedValue
		for rest := storedValue(s.content()); len(rest) > 0; {
			key, rest = rest.cut()
			if value, rest = rest.cut(); !yield(key, value) {
				return
			}
		}
	}
}

// generic returns the value in the types of [QueryResultItem.Value].
func (s storedValue) generic() any {
	return mustDecode[any](s)
}

// integer also accepts a whole float.
func (s storedValue) integer() (int64, bool) {
	switch argument, _ := s.head(); s.major() {
	case cborUnsigned:
		return int64(argument), true
	case cborNegative:
		return ^int64(argument), true
	}
	number, ok := s.float()
	return int64(number), ok && number == math.Trunc(number) && number >= -(1<<63) && number < 1<<63
}

func (s storedValue) float() (float64, bool) {
	switch argument, _ := s.head(); {
	case s.major() == cborUnsigned:
		return float64(argument), true
	case s.major() == cborNegative:
		return float64(^int64(argument)), true
	case s[0] == cborFloat64:
		return math.Float64frombits(argument), true
	case s[0] > cborNull:
		return s.generic().(float64), true
	}
	return 0, false
}

// json returns what encoding/json would write. So a whole float has no fraction, and an UnmarshalJSON reads it as an int.
func (s storedValue) json() ([]byte, error) {
	var text bytes.Buffer
	writer := json.NewEncoder(&text)
	writer.SetEscapeHTML(false)
	err := writer.Encode(s.generic())
	return bytes.TrimSuffix(text.Bytes(), []byte("\n")), err
}

func (s storedValue) mismatch(target reflect.Value) error {
	what, ok := map[byte]string{cborBytes: "bytes", cborText: "a string", cborArray: "an array", cborMap: "an object"}[s.major()]
	if !ok {
		what = fmt.Sprint(s.generic())
	}
	return fmt.Errorf("the type %v cannot hold %s", target.Type(), what)
}

// decodeValue reads a row as json.Unmarshal does. After a failure it goes on with the other fields.
func decodeValue(row []byte, target any) error {
	pointer := reflect.ValueOf(target)
	if pointer.Kind() != reflect.Pointer || pointer.IsNil() {
		return errors.New("the target must be a pointer that is not nil")
	}
	return storedValue(row).into(pointer.Elem())
}

func (s storedValue) into(target reflect.Value) error {
	for steps := 0; target.Kind() == reflect.Pointer || target.Kind() == reflect.Interface; steps++ {
		switch isInterface := target.Kind() == reflect.Interface; {
		case steps > maxDepth:
			return errTooDeep
		case !target.CanSet() && (s.isNull() || target.IsNil()):
			return fmt.Errorf("the embedded %v is unexported, and so cannot be set", target.Type())
		case s.isNull():
			target.SetZero()
			return nil
		case isInterface && target.Elem().Kind() == reflect.Pointer && !target.Elem().IsNil():
			target = target.Elem()
		case isInterface && target.NumMethod() > 0:
			return s.mismatch(target)
		case isInterface:
			target.Set(reflect.ValueOf(s.generic()))
			return nil
		case target.IsNil():
			target.Set(reflect.New(target.Type().Elem()))
		}
		target = target.Elem()
	}
	info := infoOf(target.Type())
	if info.reading != formPlain && target.CanInterface() {
		if isDone, err := s.intoSpecial(target, info.reading); isDone {
			return err
		}
	}
	return s.intoPlain(target, info)
}

// intoSpecial returns false if the value is left to the kind of the target.
func (s storedValue) intoSpecial(target reflect.Value, reading form) (isDone bool, err error) {
	_, isNumber := s.float()
	var text []byte
	switch pointer := target.Addr().Interface(); {
	case reading == formTime && isNumber:
		return true, fmt.Errorf("%w, because the unit of a number is unknown; read it into an int64", s.mismatch(target))
	case reading == formTime && s.major() == cborText:
		*pointer.(*time.Time), err = time.Parse(time.RFC3339, string(s.content()))
	case reading == formTime, reading == formBigInt && !isNumber:
		if !s.isNull() {
			err = s.mismatch(target)
		}
	case reading == formBigInt:
		if integer, ok := s.integer(); ok {
			pointer.(*big.Int).SetInt64(integer)
		} else if number, _ := s.float(); number == math.Trunc(number) {
			big.NewFloat(number).Int(pointer.(*big.Int))
		} else {
			err = s.mismatch(target)
		}
	case reading == formNumber && isNumber:
		text, err = s.json()
		target.SetString(string(text))
	case reading == formNumber && s.major() == cborText && !isJSONNumber(string(s.content())):
		err = s.mismatch(target)
	case reading == formRawJSON && (s.major() != cborBytes || target.Type() == reflect.TypeFor[json.RawMessage]()):
		text, err = cborToJSON(s) // 0.4.0 has stored jsoniter's RawMessage as bytes
		target.SetBytes(text)
	case reading == formCBOR:
		err = pointer.(cbor.Unmarshaler).UnmarshalCBOR(bytes.Clone(s))
	case reading == formJSONStream:
		if text, err = s.json(); err == nil {
			err = json.Unmarshal(text, pointer)
		}
	case reading == formJSON:
		if text, err = s.json(); err == nil {
			err = pointer.(json.Unmarshaler).UnmarshalJSON(text)
		}
	case reading == formText && s.major() == cborText:
		err = pointer.(encoding.TextUnmarshaler).UnmarshalText(bytes.Clone(s.content()))
	default:
		return false, nil
	}
	return true, err
}

func (s storedValue) intoPlain(target reflect.Value, info *typeInfo) error {
	kind, major := target.Kind(), s.major()
	isSequence := kind == reflect.Slice || kind == reflect.Array
	holdsBytes := isSequence && target.Type().Elem().Kind() == reflect.Uint8
	switch {
	case s.isNull():
		if kind == reflect.Map || kind == reflect.Slice {
			target.SetZero()
		}
	case major == cborText && kind == reflect.String:
		target.SetString(string(s.content()))
	case major == cborText && holdsBytes && kind == reflect.Slice:
		data, err := base64.StdEncoding.DecodeString(string(s.content()))
		if err != nil {
			return fmt.Errorf("%w that is not in Base64", s.mismatch(target))
		}
		target.SetBytes(data)
	case major == cborBytes && holdsBytes && kind == reflect.Slice:
		target.SetBytes(bytes.Clone(s.content()))
	case major == cborBytes && holdsBytes:
		target.SetZero()
		copy(target.Bytes(), s.content())
	case major == cborArray && isSequence:
		return s.intoSequence(target)
	case major == cborArray && info.isArray:
		return s.intoPositions(target, info)
	case major == cborMap && kind == reflect.Map:
		return s.intoMap(target)
	case major == cborMap && kind == reflect.Struct:
		return s.intoStruct(target, info)
	case kind == reflect.Bool && (s[0] == cborTrue || s[0] == cborFalse):
		target.SetBool(s[0] == cborTrue)
	case !s.intoNumber(target):
		return s.mismatch(target)
	}
	return nil
}

func (s storedValue) intoNumber(target reflect.Value) (fits bool) {
	integer, isInteger := s.integer()
	number, isNumber := s.float()
	switch {
	case target.CanInt() && isInteger && !target.OverflowInt(integer):
		target.SetInt(integer)
	case target.CanUint() && isInteger && integer >= 0 && !target.OverflowUint(uint64(integer)):
		target.SetUint(uint64(integer))
	case target.CanUint() && !isInteger && number >= 1<<63 && number < 1<<64 && !target.OverflowUint(uint64(number)):
		target.SetUint(uint64(number))
	case target.CanFloat() && isNumber && !target.OverflowFloat(number):
		target.SetFloat(number)
	default:
		return false
	}
	return true
}

func (s storedValue) intoSequence(target reflect.Value) (err error) {
	if count, _ := s.head(); target.Kind() == reflect.Slice {
		target.Set(reflect.MakeSlice(target.Type(), int(count), int(count)))
	} else {
		target.SetZero()
	}
	for i, element := range s.elements() {
		if i < target.Len() {
			err = cmp.Or(err, inElement(i, element.into(target.Index(i))))
		}
	}
	return err
}

func (s storedValue) intoPositions(target reflect.Value, info *typeInfo) (err error) {
	if count, _ := s.head(); count != uint64(len(info.fields)) {
		return fmt.Errorf("%w of %d elements", s.mismatch(target), count)
	}
	for i, element := range s.elements() {
		err = cmp.Or(err, inElement(i, element.intoField(target, &info.fields[i])))
	}
	return err
}

func (s storedValue) intoMap(target reflect.Value) (err error) {
	if target.IsNil() {
		target.Set(reflect.MakeMap(target.Type()))
	}
	for name, stored := range s.entries() {
		key, value := reflect.New(target.Type().Key()).Elem(), reflect.New(target.Type().Elem()).Elem()
		failure := name.intoKey(key)
		if failure == nil {
			failure = stored.into(value)
			target.SetMapIndex(key, value)
		}
		err = cmp.Or(err, inField(string(name.content()), failure))
	}
	return err
}

func (s storedValue) intoKey(key reflect.Value) error {
	name := string(s.content())
	if unmarshaler, ok := key.Addr().Interface().(encoding.TextUnmarshaler); ok {
		return unmarshaler.UnmarshalText([]byte(name))
	}
	if key.CanInt() {
		if number, err := strconv.ParseInt(name, 10, key.Type().Bits()); err == nil {
			key.SetInt(number)
			return nil
		}
	} else if key.CanUint() {
		if number, err := strconv.ParseUint(name, 10, key.Type().Bits()); err == nil {
			key.SetUint(number)
			return nil
		}
	}
	// 0.4.0 has written the keys of a type with a MarshalJSON through that method.
	err := s.into(key)
	if err != nil && key.Kind() == reflect.String {
		key.SetString(name)
		return nil
	}
	return err
}

// intoStruct ignores the case of a name, unless the object also has the field's exact name.
func (s storedValue) intoStruct(target reflect.Value, info *typeInfo) (err error) {
	hasExactName := make([]bool, len(info.fields))
	for key, stored := range s.entries() {
		i, isExact := info.byName[string(key.content())]
		if isExact {
			hasExactName[i] = true
		} else {
			name := string(key.content())
			i = slices.IndexFunc(info.fields, func(field structField) bool { return strings.EqualFold(field.name, name) })
			if i < 0 || hasExactName[i] {
				continue
			}
		}
		if failure := stored.intoField(target, &info.fields[i]); failure != nil && err == nil {
			err = inField(string(key.content()), failure)
		}
	}
	return err
}

func (s storedValue) intoField(parent reflect.Value, field *structField) error {
	target, ok := fieldToSet(parent, field.index)
	if !ok {
		return fmt.Errorf("the embedded %v is unexported, and so cannot be set", target.Type())
	}
	// 0.4.0 has ignored the option string, so a value without quotes is read too.
	if field.isQuoted && s.major() == cborText {
		t := withoutPointer(target.Type())
		if info := infoOf(t); info.writing == formPlain && info.reading == formPlain {
			isPlainString := t.Kind() == reflect.String && !bytes.HasPrefix(s.content(), []byte(`"`))
			if !isPlainString && json.Valid(s.content()) {
				return json.Unmarshal(s.content(), target.Addr().Interface())
			}
		}
	}
	return s.into(target)
}
