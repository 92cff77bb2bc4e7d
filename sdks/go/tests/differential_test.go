package tests

import (
	"bytes"
	"database/sql"
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"fmt"
	"maps"
	"math"
	"math/big"
	"net"
	"net/netip"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
	"uuid"

	"github.com/fxamacker/cbor/v2"

	"ibid/ditto"
)

// A jsonLibrary is the model with which Ibid is compared.
type jsonLibrary struct {
	marshal   func(any) ([]byte, error)
	unmarshal func([]byte, any) error
}

var standard = jsonLibrary{json.Marshal, json.Unmarshal}

// parse returns a tree whose numbers are exact and have one spelling, so that 3.0 equals 3.
func parse(text []byte) any {
	var tree any
	parser := json.NewDecoder(bytes.NewReader(text))
	parser.UseNumber()
	check(parser.Decode(&tree))
	return withExactNumbers(tree)
}

func withExactNumbers(tree any) any {
	switch tree := tree.(type) {
	case json.Number:
		number, _ := new(big.Rat).SetString(string(tree))
		return json.Number(number.RatString())
	case []any:
		for i := range tree {
			tree[i] = withExactNumbers(tree[i])
		}
	case map[string]any:
		for name := range tree {
			tree[name] = withExactNumbers(tree[name])
		}
	}
	return tree
}

// positions has a value in each place where it can stand.
type positions[T any] struct {
	Field   T            `json:"field"`
	Pointer *T           `json:"pointer"`
	Slice   []T          `json:"slice"`
	Array   [1]T         `json:"array"`
	Map     map[string]T `json:"map"`
	Any     any          `json:"any"`
}

func everywhere[T any](value T) positions[T] {
	return positions[T]{value, &value, []T{value}, [1]T{value}, map[string]T{"key": value}, value}
}

// stores checks that the value is stored as this JSON in each position, and that a query finds it. It returns the row.
func stores[T any](t *testing.T, store *ditto.Store, value T, want string) *ditto.QueryResultItem {
	t.Helper()
	all := everywhere(value)
	wantAll := parse(fmt.Appendf(nil, `{"field":%[1]s,"pointer":%[1]s,"slice":[%[1]s],"array":[%[1]s],"map":{"key":%[1]s},"any":%[1]s}`, want))
	var row *ditto.QueryResultItem
	must(store.Transaction(nil, func(tx *ditto.Transaction) (ditto.TransactionCompletionAction, error) {
		args := ditto.QueryArguments{"all": all, "pointer": &all, "bare": value}
		must(tx.Execute("INSERT INTO things DOCUMENTS (:all), (:pointer)", args))
		query := "SELECT * FROM things WHERE field = :bare OR (field IS NULL AND :bare IS NULL)"
		found := must(tx.Execute(query, args))
		wantEqual(t, found.ItemCount(), 2)
		for _, row = range found.Items() {
			stored := parse([]byte(row.JSONString())).(map[string]any)
			delete(stored, "_id")
			wantEqual[any](t, stored, wantAll)
		}
		bare := must(tx.Execute("SELECT :bare AS bare FROM system:dual", args)).Item(0)
		wantEqual(t, parse([]byte(bare.JSONString())), parse([]byte(`{"bare":`+want+`}`)))
		return rollback, nil
	}))
	if row == nil {
		t.FailNow()
	}
	return row
}

// agrees checks that Ibid writes and reads the value as the library does.
func agrees[T any](t *testing.T, db *ditto.Ditto, library jsonLibrary, value T) {
	t.Run(fmt.Sprintf("%T", value), func(t *testing.T) {
		text, placed := string(must(library.marshal(&value))), everywhere(value)
		var got, want positions[T]
		check(stores(t, db.Store(), value, text).UnmarshalTo(&got))
		check(library.unmarshal(must(library.marshal(&placed)), &want))
		got.Any, want.Any = nil, nil // in an interface, Ibid keeps integers exact
		wantEqual(t, parse(must(library.marshal(&got))), parse(must(library.marshal(&want))))

		err := db.Presence().SetPeerMetadata(ditto.Document{"value": value})
		if _, isBytes := any(value).([]byte); isBytes {
			wantError(t, err, ditto.ErrPresenceMetadataInvalid)
		} else {
			check(err)
			wantEqual(t, parse([]byte(db.Presence().PeerMetadataJSONString())), parse([]byte(`{"value":`+text+`}`)))
		}
	})
}

// differs checks a deliberate difference from encoding/json, and that the value still reads back.
func differs[T any](t *testing.T, store *ditto.Store, reason string, value T, want string) {
	t.Run(reason, func(t *testing.T) {
		if text, err := json.Marshal(value); err == nil && reflect.DeepEqual(parse(text), parse([]byte(want))) {
			t.Errorf("encoding/json writes %s too", want)
		}
		var got positions[T]
		check(stores(t, store, value, want).UnmarshalTo(&got))
		stores(t, store, got.Field, want)
	})
}

type color int

var colorNames = []string{"red", "green"}

func (c color) MarshalText() ([]byte, error) { return []byte(colorNames[c]), nil }

func (c *color) UnmarshalText(text []byte) error {
	*c = color(slices.Index(colorNames, string(text)))
	return nil
}

// money has the methods on its pointer, and reads through an int.
type money struct{ cents int }

func (m *money) MarshalJSON() ([]byte, error) { return fmt.Appendf(nil, `{"cents":%d}`, m.cents), nil }

func (m *money) UnmarshalJSON(text []byte) error {
	var plain struct{ Cents int }
	err := json.Unmarshal(text, &plain)
	m.cents = plain.Cents
	return err
}

// label has only the streaming methods of encoding/json/v2.
type label struct{ text string }

func (l label) MarshalJSONTo(out *jsontext.Encoder) error {
	return out.WriteToken(jsontext.String(l.text))
}

func (l *label) UnmarshalJSONFrom(in *jsontext.Decoder) error {
	return jsonv2.UnmarshalDecode(in, &l.text)
}

// stars has AppendText, and no MarshalText.
type stars int

func (s stars) AppendText(text []byte) ([]byte, error) {
	return append(text, strings.Repeat("*", int(s))...), nil
}

func (s *stars) UnmarshalText(text []byte) error {
	*s = stars(len(text))
	return nil
}

type kennel struct {
	Size legs `json:",embed"`
	Pet  *Pet `json:",embed"`
}

type stamp struct{ time.Time }

type optionalStamp struct{ *time.Time }

// wholeSeconds embeds a time, and has a layout of its own.
type wholeSeconds struct{ time.Time }

func (w wholeSeconds) MarshalJSON() ([]byte, error) { return json.Marshal(w.Format(time.RFC3339)) }

type negative int

func (n negative) IsZero() bool { return n < 0 }

type options struct {
	Renamed int `json:"other"`
	Skipped int `json:"-"`
	//lint:ignore SA5008 this is how encoding/json names a field "-"
	Dash     int `json:"-,"`
	hidden   int
	Text     string            `json:",omitempty"`
	Flag     bool              `json:",omitempty"`
	List     []int             `json:",omitempty"`
	Map      map[string]int    `json:",omitempty"`
	Pointer  *int              `json:",omitempty"`
	Any      any               `json:",omitempty"`
	Struct   struct{ N int }   `json:",omitempty"`
	ZeroList []int             `json:",omitzero"`
	Zero     struct{ N int }   `json:",omitzero"`
	Negative negative          `json:",omitzero"`
	Indirect *negative         `json:",omitzero"`
	Time     time.Time         `json:",omitzero"`
	Cleared  *string           `json:"cleared"`
	Nested   map[string][]*int `json:"nested"`
}

type quoted struct {
	Int     int64       `json:",string"`
	Wide    uint64      `json:",string"`
	Float   float32     `json:",string"`
	Bool    bool        `json:",string"`
	Text    string      `json:",string"`
	Pointer *int        `json:",string"`
	Nil     *int        `json:",string"`
	Number  json.Number `json:",string"`
}

type Animal struct {
	Name, Both, Deep string
	Tagged           string `json:"Winner"`
}

type Pet struct{ Both, Winner, Owner string }

type legs struct{ Legs int }

type dog struct {
	Animal
	*Pet
	legs
	Deep       string
	sync.Mutex `json:"-"`
}

type node struct {
	Next *node `json:"next"`
}

// compareTypes has the types on which all JSON libraries agree.
func compareTypes(t *testing.T, db *ditto.Ditto, library jsonLibrary) {
	agrees(t, db, library, "é<\x00😀")
	agrees(t, db, library, true)
	agrees(t, db, library, int8(-128))
	agrees(t, db, library, int64(math.MinInt64))
	agrees(t, db, library, uint32(math.MaxUint32))
	agrees(t, db, library, 19.99)
	agrees(t, db, library, float32(0.5))
	agrees(t, db, library, 90*time.Second)
	agrees(t, db, library, (*int)(nil))
	agrees(t, db, library, []string(nil))
	agrees(t, db, library, []string{})
	agrees(t, db, library, []byte{0, 255})
	agrees(t, db, library, color(1))
	agrees(t, db, library, &money{250})
	agrees(t, db, library, netip.MustParseAddr("127.0.0.1"))
	agrees(t, db, library, net.IPv4(127, 0, 0, 1))
	agrees(t, db, library, big.NewInt(math.MaxInt64))
	agrees(t, db, library, big.NewRat(1, 3))
	agrees(t, db, library, sql.NullString{String: "a", Valid: true})
	agrees(t, db, library, wholeSeconds{noon})
	agrees(t, db, library, map[int]string{-1: "a", 20: "b"})
	agrees(t, db, library, map[uint64]bool{math.MaxUint64: true})
	agrees(t, db, library, map[color]int{0: 1, 1: 2})
	agrees(t, db, library, map[netip.Addr]struct{}{netip.MustParseAddr("::1"): {}})
	agrees(t, db, library, json.Number("9007199254740993"))
	agrees(t, db, library, []json.Number{"19.99", "1e3", "100000000000000000000"})
	agrees(t, db, library, json.RawMessage(`{"a": [1, 2.5, null, "é"], "n": 9007199254740993}`))
	agrees(t, db, library, &node{&node{}})

	const text = `{"qty": 3, "price": 2.5, "tags": ["a", {"b": null}], "none": {}}`
	var tree map[string]any
	check(library.unmarshal([]byte(text), &tree))
	agrees(t, db, library, tree)
	agrees(t, db, library, struct {
		ID    int64 `json:"id,string"`
		Count *int  `json:"count,omitempty"`
		Gone  *int  `json:"gone,omitempty"`
	}{ID: math.MaxInt64, Count: new(7)})
}

var noon = time.Date(2026, 3, 15, 12, 30, 45, 0, time.FixedZone("", 2*60*60))

func TestValuesAreThoseOfEncodingJSON(t *testing.T) {
	db := open(t)
	compareTypes(t, db, standard)
	agrees(t, db, standard, &dog{Animal: Animal{"rex", "a", "b", "c"}, Pet: &Pet{"d", "e", "f"}, legs: legs{4}, Deep: "g"})
	agrees(t, db, standard, &dog{})
	agrees(t, db, standard, options{Skipped: 1, hidden: 2, List: []int{}, Negative: -1, Indirect: new(negative(-1))})
	agrees(t, db, standard, options{
		1, 2, 3, 4, "a", true, []int{1}, map[string]int{"a": 1}, new(7), 0, struct{ N int }{1}, []int{}, struct{ N int }{1},
		0, new(negative), time.Time{}, new(string), map[string][]*int{"a": {nil, new(7)}},
	})
	agrees(t, db, standard, quoted{math.MinInt64, math.MaxUint64, 0.1, true, `a"<`, new(7), nil, "1.5"})
	agrees(t, db, standard, map[time.Time]int{noon: 1})
	agrees(t, db, standard, json.RawMessage(nil))
	agrees(t, db, standard, json.Number(""))
	agrees(t, db, standard, map[any]any{"a": 1, 2: "b"})
	agrees(t, db, standard, label{"new"})
	agrees(t, db, standard, map[stars]stars{2: 3})
	agrees(t, db, standard, kennel{legs{4}, &Pet{Owner: "ann"}})
	agrees(t, db, standard, kennel{})
	agrees(t, db, standard, uuid.Max())
}

func TestTheDeliberateDifferencesFromEncodingJSON(t *testing.T) {
	s := open(t).Store()
	const instant = `"2026-03-15T10:30:45.000Z"`
	differs(t, s, "an instant sorts", noon, instant)
	differs(t, s, "an embedded instant sorts", stamp{noon}, instant)
	differs(t, s, "an embedded pointer to an instant sorts", &struct{ stamp }{stamp{noon}}, instant)
	differs(t, s, "a nested instant sorts", sql.NullTime{Time: noon, Valid: true}, `{"Time":`+instant+`,"Valid":true}`)
	differs(t, s, "the zero time is null", time.Time{}, "null")
	differs(t, s, "an array of bytes is bytes", [2]byte{0, 255}, `"AP8="`)
	differs(t, s, "a float32 keeps its exact value", float32(0.1), "0.10000000149011612")
	differs(t, s, "the methods of the pointer count without an address too", money{250}, `{"cents":250}`)
	differs(t, s, "the tag cbor comes first", struct {
		N int `json:"j" cbor:"c"`
	}{1}, `{"c":1}`)
	differs(t, s, "the option toarray counts", ditto.DiffMove{From: 1, To: 2}, "[1,2]")
	differs(t, s, "a cbor.Marshaler comes first", cbor.RawMessage{0x81, 0x01}, "[1]")
	differs(t, s, "the option embed leaves a map nested", struct {
		Rest map[string]int `json:",embed"`
	}{map[string]int{"a": 1}}, `{"Rest":{"a":1}}`)
	stores(t, s, optionalStamp{&noon}, instant)
	stores(t, s, optionalStamp{}, "null")
}

type failing struct{}

func (failing) MarshalJSON() ([]byte, error) { return nil, errors.New("no ink") }

func TestAValueThatWouldChangeIsRefusedWithItsPath(t *testing.T) {
	type definedTime time.Time
	store := open(t).Store()
	cycle, ring := ditto.Document{}, &node{}
	cycle["self"], ring.Next = cycle, ring
	for explanation, value := range map[string]any{
		": 9223372036854775808 does not fit":  uint64(math.MaxInt64) + 1,
		": 18446744073709551615 does not fit": json.Number("18446744073709551615"),
		".n: 9223372036854775809 does not":    json.RawMessage(`{"n":9223372036854775809}`),
		": 1e999 does not fit":                json.Number("1e999"),
		`: "12 " is not a number`:             json.Number("12 "),
		`: "{" is not valid JSON`:             json.RawMessage("{"),
		".self.self":                          cycle,
		".next.next":                          ring,
		": JSON has no form for the type":     make(chan int),
		": a key must be":                     map[float64]int{1: 1},
		`: two keys of the map have the text`: map[any]int{1: 1, "1": 2},
		": errors.errorString has no":         errors.New("lost"),
		": tests.definedTime has no":          definedTime(noon),
		": the string is not valid UTF-8":     "\xff",
		": the time is not in the years":      time.UnixMilli(1773570645000 * 1000),
		": MarshalJSON of tests.failing":      failing{},
		": MarshalJSONTo of tests.label":      label{"\xff"},
		": a document cannot hold a cbor.Tag": cbor.Tag{Number: 100, Content: 1},
	} {
		_, err := insert(store, ditto.Document{"parts": []any{0, value}})
		wantError(t, err, ditto.ErrQueryArgumentsInvalid)
		if want := "car.parts[1]" + explanation; err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("the error %q lacks %q", err, want)
		}
	}
	wantCars(t, store)
	must(insert(store, car(uint64(math.MaxInt64))))
	wantCars(t, store, int64(math.MaxInt64))
}

func TestALongDecimalIsRoundedWithAWarning(t *testing.T) {
	store, lines := open(t).Store(), captureLog(t)
	must(insert(store, ditto.Document{"exact": json.Number("19.990"), "total": json.Number("12345678901234567.89")}))
	await(t, "the warning arrives", func() bool {
		line := receive(t, lines)
		wantEqual(t, strings.Contains(line, "field exact"), false)
		return strings.Contains(line, "field total has more digits")
	})
}

// read returns what a field of the type T reads from a stored value.
func read[T any](store *ditto.Store, stored any) (T, error) {
	var row struct{ V T }
	err := must(store.Execute("SELECT :v AS v FROM system:dual", ditto.QueryArguments{"v": stored})).Item(0).UnmarshalTo(&row)
	return row.V, err
}

func TestNumbersReadIntoEachTypeThatTheyFit(t *testing.T) {
	s := open(t).Store()
	wantEqual(t, must(read[int](s, 3.0)), 3)
	wantEqual(t, must(read[int8](s, -128.0)), -128)
	wantEqual(t, must(read[int64](s, -float64(1<<63))), math.MinInt64)
	wantEqual(t, must(read[uint64](s, float64(1<<63))), 1<<63)
	wantEqual(t, *must(read[*uint16](s, 65535.0)), 65535)
	wantEqual(t, must(read[*big.Int](s, 1e20)).String(), "100000000000000000000")
	wantEqual(t, must(read[json.Number](s, 3.0)), "3")
	wantEqual(t, must(read[money](s, ditto.Document{"cents": 250.0})), money{250})
	wantEqual(t, must(read[float32](s, 3)), 3)
	wantEqual(t, must(read[any](s, 3.0)), 3.0)
	wantEqual(t, string(must(read[json.RawMessage](s, 3.0))), "3.0")
	for i, err := range []error{
		errorOf(read[int](s, 3.5)),
		errorOf(read[int8](s, 128.0)),
		errorOf(read[int64](s, float64(1<<63))),
		errorOf(read[uint64](s, math.Pow(2, 64))),
		errorOf(read[uint](s, -1)),
		errorOf(read[big.Int](s, 0.5)),
		errorOf(read[float32](s, 1e39)),
		errorOf(read[int](s, "3")),
		errorOf(read[json.Number](s, "three")),
		errorOf(read[time.Time](s, 1773570645000)),
		errorOf(read[*time.Time](s, 1773570645.5)),
		errorOf(read[stamp](s, 1773570645)),
		errorOf(read[fmt.Stringer](s, 1)),
	} {
		if !errors.Is(err, ditto.ErrValidationTypeMismatch) || !strings.Contains(err.Error(), ": v: ") {
			t.Errorf("the case %d has the error %v", i, err)
		}
	}
	_, err := read[map[int][]int](s, ditto.Document{"1": []any{1, 2.5}})
	wantEqual(t, strings.HasSuffix(err.Error(), "v.1[1]: the type int cannot hold 2.5"), true)
}

func TestARowIsMergedIntoItsTargetAsByEncodingJSON(t *testing.T) {
	type target struct {
		Name, Kept, Null string
		Pointer          *int
		List             []int
		Pair             [2]int
		Map              map[string]int
		Held             any
		Bytes            []byte
	}
	const text = `{"NAME":"a","Null":null,"Pointer":null,"List":[1],"Pair":[1],"Map":{"b":2},"Held":{"Legs":4},"Bytes":"AP8=","x":1}`
	filled := func() *target {
		return &target{"old", "old", "old", new(int), []int{7, 8}, [2]int{7, 8}, map[string]int{"a": 1}, &legs{}, nil}
	}
	got, want, store := filled(), filled(), open(t).Store()
	must(insert(store, json.RawMessage(text)))
	row := must(store.Execute("SELECT * FROM cars")).Item(0)
	check(errors.Join(row.UnmarshalTo(got), json.Unmarshal([]byte(text), want)))
	wantEqual(t, got, want)
	wantError(t, row.UnmarshalTo(*got), ditto.ErrValidationTypeMismatch)
	wantEqual(t, must(read[Pet](store, ditto.Document{"Owner": "exact", "owner": "other"})).Owner, "exact")
}

// size has been a key through its MarshalJSON, which encoding/json ignores for keys.
type size int

func (s *size) UnmarshalJSON(text []byte) error {
	*s = size(len(text))
	return nil
}

func TestWhatTheFormerReleaseHasStoredStillReads(t *testing.T) {
	s := open(t).Store()
	unquoted := ditto.Document{"Int": 7, "Float": 0.5, "Bool": true, "Text": "12"}
	wantEqual(t, must(read[quoted](s, unquoted)), quoted{Int: 7, Float: 0.5, Bool: true, Text: "12"})
	wantEqual(t, must(read[stamp](s, "2026-03-15T12:30:45+02:00")).Equal(noon), true)
	wantEqual(t, must(read[stamp](s, "0001-01-01T00:00:00Z")).IsZero(), true)
	wantEqual(t, slices.Collect(maps.Keys(must(read[map[size]int](s, ditto.Document{"XL": 1})))), []size{4})
}
