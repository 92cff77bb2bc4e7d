package ditto

import (
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"

	"github.com/fxamacker/cbor/v2"
)

// A Document is a JSON-like object.
type Document = map[string]any

// QueryArguments are the values of a statement's :name placeholders.
type QueryArguments = map[string]any

// maxDepth counts pointers too, and so is far above the depth that the engine accepts.
const maxDepth = 2048

// These modes serve the SDK's own messages. The app's values follow encoding/json, through encodeValue and decodeValue.
var encoder, decoder = messageModes()

func messageModes() (cbor.EncMode, cbor.DecMode) {
	encoder, encodeErr := cbor.EncOptions{OmitEmpty: cbor.OmitEmptyGoValue}.EncMode()
	decoder, decodeErr := cbor.DecOptions{
		MaxNestedLevels:  maxDepth,
		MaxArrayElements: math.MaxInt32,
		MaxMapPairs:      math.MaxInt32,
		IntDec:           cbor.IntDecConvertSignedOrFail,
		DefaultMapType:   reflect.TypeFor[Document](),
	}.DecMode()
	if err := errors.Join(encodeErr, decodeErr); err != nil {
		panic(err)
	}
	return encoder, decoder
}

// decode decodes a message of the library.
func decode[T any](data []byte) (T, error) {
	var value T
	if err := decoder.Unmarshal(data, &value); err != nil {
		return value, newError(ErrInternal, "A message of the library is no %T: %v", value, err)
	}
	return value, nil
}

func jsonToCBOR(text []byte) ([]byte, error) {
	return callProcess[[]byte]("json.parse", fields{"json": string(text)})
}

func cborToJSON(data []byte) ([]byte, error) {
	text, err := callProcess[string]("json.write", fields{"cbor": data})
	return []byte(text), err
}

// The first bytes of CBOR's items. The major types have their argument in the low 5 bits, or after them.
const (
	cborUnsigned = 0 << 5
	cborNegative = 1 << 5
	cborBytes    = 2 << 5
	cborText     = 3 << 5
	cborArray    = 4 << 5
	cborMap      = 5 << 5
	cborFalse    = 0xf4
	cborTrue     = 0xf5
	cborNull     = 0xf6
	cborFloat64  = 0xfb

	// wideArgument is the lowest argument that does not fit into the first byte.
	wideArgument = 24
)

// maxPathSteps bounds the text of a path, which a cycle makes very long.
const maxPathSteps = 16

// A pathError is the failure of a part of a value.
type pathError struct {
	steps []string // the innermost comes first
	cause error
}

func (e *pathError) Error() string {
	steps := slices.Clone(e.steps)
	slices.Reverse(steps)
	if len(steps) > maxPathSteps {
		steps = append(steps[:maxPathSteps], "...")
	}
	return strings.TrimPrefix(strings.Join(steps, ""), ".") + ": " + e.cause.Error()
}

func inField(name string, err error) error {
	if err == nil {
		return nil
	}
	return within("."+strings.ToValidUTF8(name, "\uFFFD"), err)
}

func inElement(index int, err error) error {
	if err == nil {
		return nil
	}
	return within(fmt.Sprintf("[%d]", index), err)
}

func within(step string, err error) error {
	path, ok := err.(*pathError)
	if !ok {
		path = &pathError{cause: err}
	}
	path.steps = append(path.steps, step)
	return path
}
