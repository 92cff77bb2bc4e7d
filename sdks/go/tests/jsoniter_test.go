//go:build long

package tests

import (
	"strings"
	"testing"

	jsoniter "github.com/json-iterator/go"

	"ibid/ditto"
)

func TestValuesAreThoseOfJsoniter(t *testing.T) {
	db := open(t)
	for _, api := range []jsoniter.API{
		jsoniter.ConfigDefault,
		jsoniter.Config{UseNumber: true, SortMapKeys: true}.Froze(),
	} {
		library := jsonLibrary{api.Marshal, api.Unmarshal}
		compareTypes(t, db, library)
		agrees(t, db, library, jsoniter.Number("9007199254740993"))
		agrees(t, db, library, jsoniter.RawMessage(`{"tags":["a","b"]}`))
	}
	wantEqual(t, string(must(read[jsoniter.RawMessage](db.Store(), []byte(`[1]`)))), "[1]")

	// The lazy tree has no MarshalJSON, and encoding/json would write {}.
	_, err := insert(db.Store(), ditto.Document{"lazy": jsoniter.Get([]byte(`{"tags":["a","b"]}`))})
	wantError(t, err, ditto.ErrQueryArgumentsInvalid)
	wantEqual(t, strings.Contains(err.Error(), "car.lazy"), true)
}
