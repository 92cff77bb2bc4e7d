package ditto

import (
	"cmp"
	"encoding"
	"encoding/json"
	jsonv2 "encoding/json/v2"
	"math/big"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/fxamacker/cbor/v2"
)

// A form is the way in which a type is written or read.
type form int

const (
	formPlain form = iota // by its kind
	formTime
	formBigInt
	formNumber
	formRawJSON
	formCBOR
	formJSONStream // by MarshalJSONTo or UnmarshalJSONFrom
	formJSON
	formText
)

// A typeInfo is what the encoder and the decoder know of a type that is no pointer and no interface.
type typeInfo struct {
	writing, reading form

	// fields are those that encoding/json sees in a struct, in their order.
	fields []structField
	byName map[string]int
	// isArray marks a struct with the option toarray.
	isArray bool
	// isOpaque marks a struct that keeps all its content in unexported fields.
	isOpaque bool
	// embeddedTime is the index of a time.Time whose JSON is that of the whole struct, or nil.
	embeddedTime []int
}

type structField struct {
	name                                    string
	index                                   []int
	isTagged, isQuoted, omitEmpty, omitZero bool
}

var typeInfos sync.Map // from reflect.Type to *typeInfo

func infoOf(t reflect.Type) *typeInfo {
	if known, ok := typeInfos.Load(t); ok {
		return known.(*typeInfo)
	}
	info := &typeInfo{
		writing: formOf[cbor.Marshaler, jsonv2.MarshalerTo, json.Marshaler, encoding.TextMarshaler](t),
		reading: formOf[cbor.Unmarshaler, jsonv2.UnmarshalerFrom, json.Unmarshaler, encoding.TextUnmarshaler](t),
	}
	if info.writing == formPlain && reflect.PointerTo(t).Implements(reflect.TypeFor[encoding.TextAppender]()) {
		info.writing = formText
	}
	if t.Kind() == reflect.Struct {
		info.describeStruct(t)
	}
	typeInfos.Store(t, info)
	return info
}

// formOf counts the methods of the pointer too, so that a value is encoded alike wherever it stands.
func formOf[CBOR, JSONStream, JSON, Text any](t reflect.Type) form {
	// These two types of jsoniter have no methods, and only that library knows them.
	isJsoniter := t.PkgPath() == "github.com/json-iterator/go"
	switch pointer := reflect.PointerTo(t); {
	case t == reflect.TypeFor[time.Time]():
		return formTime
	case t == reflect.TypeFor[big.Int]():
		return formBigInt
	case t == reflect.TypeFor[json.Number](), isJsoniter && t.Name() == "Number":
		return formNumber
	case t == reflect.TypeFor[json.RawMessage](), isJsoniter && t.Name() == "RawMessage":
		return formRawJSON
	case pointer.Implements(reflect.TypeFor[CBOR]()):
		return formCBOR
	case pointer.Implements(reflect.TypeFor[JSONStream]()):
		return formJSONStream
	case pointer.Implements(reflect.TypeFor[JSON]()):
		return formJSON
	case pointer.Implements(reflect.TypeFor[Text]()):
		return formText
	}
	return formPlain
}

func (info *typeInfo) describeStruct(t reflect.Type) {
	candidates := candidateFields(nil, []reflect.Type{t})
	info.byName = map[string]int{}
	for i, field := range candidates {
		hides := func(other structField) bool { return other.name == field.name && !field.dominates(other) }
		if !slices.ContainsFunc(candidates[:i], hides) && !slices.ContainsFunc(candidates[i+1:], hides) {
			info.byName[field.name] = len(info.fields)
			info.fields = append(info.fields, field)
		}
	}
	if options, ok := t.FieldByName("_"); ok {
		info.isArray = slices.Contains(strings.Split(options.Tag.Get("cbor"), ",")[1:], "toarray")
	}
	info.isOpaque = len(candidates) == 0 && hidesContent(t, 0)
	if info.writing == formJSON {
		info.embeddedTime = embeddedTimeOf(t)
	}
}

// dominates decides between two fields of one name: the less nested one wins, and then the one with a tag.
func (f structField) dominates(other structField) bool {
	return len(f.index) < len(other.index) || len(f.index) == len(other.index) && f.isTagged && !other.isTagged
}

// candidateFields returns the fields of the last of these nested structs, with those of its embedded structs.
func candidateFields(index []int, nesting []reflect.Type) (found []structField) {
	t := nesting[len(nesting)-1]
	for field := range t.Fields() {
		tag, target := tagOf(field), withoutPointer(field.Type)
		isEmbedded := field.Anonymous && target.Kind() == reflect.Struct
		if tag == "-" || !field.IsExported() && !isEmbedded {
			continue
		}
		words := strings.Split(tag, ",")
		name, options, fieldIndex := words[0], words[1:], slices.Concat(index, field.Index)
		isEmbedded = isEmbedded || slices.Contains(options, "embed") && target.Kind() == reflect.Struct
		if !isEmbedded || name != "" {
			found = append(found, structField{
				name:      cmp.Or(name, field.Name),
				index:     fieldIndex,
				isTagged:  name != "",
				isQuoted:  slices.Contains(options, "string") && isScalar(target),
				omitEmpty: slices.Contains(options, "omitempty"),
				omitZero:  slices.Contains(options, "omitzero"),
			})
		} else if !slices.Contains(nesting, target) {
			found = append(found, candidateFields(fieldIndex, append(slices.Clip(nesting), target))...)
		}
	}
	return found
}

func tagOf(field reflect.StructField) string {
	return cmp.Or(field.Tag.Get("cbor"), field.Tag.Get("json"))
}

func withoutPointer(t reflect.Type) reflect.Type {
	if t.Kind() == reflect.Pointer {
		return t.Elem()
	}
	return t
}

func isScalar(t reflect.Type) bool {
	zero := reflect.Zero(t)
	return zero.CanInt() || zero.CanUint() || zero.CanFloat() || t.Kind() == reflect.Bool || t.Kind() == reflect.String
}

// maxEmbedding ends the search in a struct that embeds a pointer to itself.
const maxEmbedding = 4

// hidesContent reports whether a struct has unexported data, and no field that the app has left out on purpose.
func hidesContent(t reflect.Type, depth int) (hides bool) {
	if isLock := t.PkgPath() == "sync" && t.Name() != "Map"; isLock || depth > maxEmbedding {
		return false
	}
	for field := range t.Fields() {
		switch {
		case tagOf(field) == "-":
			return false
		case field.Anonymous && withoutPointer(field.Type).Kind() == reflect.Struct:
			hides = hides || hidesContent(withoutPointer(field.Type), depth+1)
		case field.Name != "_":
			hides = true
		}
	}
	return hides
}

// fieldToSet is like FieldByIndex, and creates the embedded structs on the way. It fails for an unexported pointer.
func fieldToSet(value reflect.Value, index []int) (reflect.Value, bool) {
	for _, i := range index {
		if value.Kind() == reflect.Pointer {
			if value.IsNil() {
				if !value.CanSet() {
					return value, false
				}
				value.Set(reflect.New(value.Type().Elem()))
			}
			value = value.Elem()
		}
		value = value.Field(i)
	}
	return value, true
}

// pointerTo returns a pointer to the value or to a copy of it, which has all the methods of the type.
func pointerTo(value reflect.Value) any {
	if value.CanAddr() {
		return value.Addr().Interface()
	}
	pointer := reflect.New(value.Type())
	pointer.Elem().Set(value)
	return pointer.Interface()
}
