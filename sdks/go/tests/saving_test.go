package tests

import (
	"maps"
	"slices"
	"testing"
	"time"

	"ibid/ditto"
)

func TestASaveWritesOnlyWhatDiffersBetweenTwoStructs(t *testing.T) {
	type line struct {
		ID   string `json:"_id"`
		Dish string `json:"dish"`
	}
	type order struct {
		ID     string                `json:"_id"`
		Guests int                   `json:"guests"`
		Lines  []line                `json:"lines"`
		Seats  map[string]string     `json:"seats"`
		Note   string                `json:"note,omitempty"`
		Tip    int                   `json:"tip"`
		Due    time.Time             `json:"due"`
		Price  float64               `json:"price"`
		Photo  ditto.AttachmentToken `json:"photo"`
	}
	store := open(t).Store()
	photo := must(store.NewAttachmentFromBytes([]byte{1}, nil))
	defer photo.Close()
	retaken := must(store.NewAttachmentFromBytes([]byte{1, 2}, nil))
	defer retaken.Close()
	must(store.Execute(`ALTER SYSTEM SET schema = 'COLLECTION orders (guests COUNTER, lines LIST (dish STRING),
		seats MAP OF STRING, note STRING, tip INTEGER, due STRING, price NUMBER, photo ATTACHMENT)'`))
	must(store.Execute(`INSERT INTO orders DOCUMENTS ({'_id': 'o1', 'guests': 2, 'lines': [{'_id': 'a', 'dish': 'pie'}],
		'seats': {'a': 'ann', 'b': 'ben'}, 'note': 'window', 'due': '2026-03-15T10:30:45Z',
		'price': 10.0, 'photo': :photo})`, ditto.QueryArguments{"photo": photo}))

	read := must(ditto.UnmarshalItems[order](must(store.Execute("SELECT * FROM orders"))))[0]
	edited := read
	edited.Lines, edited.Seats = slices.Clone(read.Lines), maps.Clone(read.Seats)
	edited.Guests++
	edited.Lines[0].Dish = "tart"
	delete(edited.Seats, "b")
	edited.Note = ""
	edited.Photo = retaken.Token()

	must(store.Execute(`UPDATE orders APPLY guests INCREMENT BY 5
		SET lines = array_append(lines, {'_id': 'b', 'dish': 'tea'}), seats.c = 'cy', tip = 3`))
	must(store.Execute("UPDATE orders APPLY CHANGES FROM :read TO :edited WHERE _id = :id",
		ditto.QueryArguments{"read": read, "edited": edited, "id": read.ID}))

	saved := must(store.Execute(`SELECT [guests, lines[0].dish, lines[1].dish, seats, coalesce(note, 'none'), tip, due, price / 4,
		photo.len] AS saved FROM orders`))
	wantEqual(t, saved.Item(0).JSONString(), `{"saved":[8,"tart","tea",{"a":"ann","c":"cy"},"none",3,"2026-03-15T10:30:45Z",2.5,2]}`)
}
