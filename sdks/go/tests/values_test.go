package tests

import (
	"encoding/json"
	"errors"
	"io/fs"
	"math"
	"net/netip"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"ibid/ditto"
)

type stamped struct {
	Seen time.Time `json:"seen"`
}

type vehicle struct {
	stamped
	ID      string          `json:"_id"`
	Serial  int64           `json:"serial"`
	Price   float64         `json:"price"`
	Photo   []byte          `json:"photo"`
	Address netip.Addr      `json:"address"`
	Extra   json.RawMessage `json:"extra"`
	Note    string          `json:"note,omitempty"`
	Sold    time.Time       `json:"sold,omitzero"`
	Owner   *vehicle        `json:"-"`
}

func TestStructsFollowTheirJSONTags(t *testing.T) {
	store := open(t).Store()
	written := &vehicle{
		stamped: stamped{time.Date(2026, 1, 2, 3, 4, 5, 60_000_000, time.UTC)},
		ID:      "a",
		Serial:  math.MinInt64,
		Price:   1,
		Photo:   []byte{0, 255},
		Address: netip.MustParseAddr("127.0.0.1"),
		Extra:   json.RawMessage(`{"n":9007199254740993}`),
	}
	written.Owner = written
	must(insert(store, written))

	result := must(store.Execute("SELECT * FROM cars"))
	wantEqual(t, result.Item(0).Value(), ditto.Document{
		"_id":     "a",
		"seen":    "2026-01-02T03:04:05.060Z",
		"serial":  int64(math.MinInt64),
		"price":   1.0,
		"photo":   []byte{0, 255},
		"address": "127.0.0.1",
		"extra":   ditto.Document{"n": int64(9007199254740993)},
	})
	written.Owner = nil
	wantEqual(t, must(ditto.UnmarshalItems[vehicle](result)), []vehicle{*written})
	wantError(t, errorOf(ditto.UnmarshalItems[struct{ Price string }](result)), ditto.ErrValidationTypeMismatch)
	wantEqual(t, result.Item(1), nil)
}

func TestErrorsWorkWithIsAndAs(t *testing.T) {
	store := open(t).Store()
	_, err := store.Execute("SELEKT")
	var failure *ditto.DittoError
	if !errors.As(err, &failure) || failure.Code != ditto.ErrQueryInvalid || errors.Is(err, ditto.ErrStoreClosed) {
		t.Errorf("got the error %#v", err)
	}
	wantError(t, errorOf(store.NewAttachment(t.TempDir()+"/missing", nil)), fs.ErrNotExist)
}

func TestEachCodeOfTheLibraryHasItsConstant(t *testing.T) {
	letters := strings.NewReplacer("/", "", "-", "")
	want, got := map[string]string{}, map[string]string{}
	table := strings.TrimSpace(string(must(os.ReadFile("../../../hosts/native/error-codes.tsv"))))
	for _, row := range strings.Split(table, "\n")[1:] {
		code, _, _ := strings.Cut(row, "\t")
		want[code] = letters.Replace(code)
	}
	constant := regexp.MustCompile(`Err(\w+) +ErrorCode = "(.+)"`)
	for _, match := range constant.FindAllStringSubmatch(string(must(os.ReadFile("../ditto/errors.go"))), -1) {
		got[match[2]] = strings.ToLower(match[1])
	}
	wantEqual(t, got, want)
}
