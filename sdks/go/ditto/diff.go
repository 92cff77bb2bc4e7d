package ditto

import (
	"encoding/binary"
	"iter"
	"slices"
	"sync"
)

// A Diff is the difference between two results, whose rows it identifies by their _id.
type Diff struct {
	// Insertions are indexes in the new result.
	Insertions []int `cbor:"insertions"`
	// Deletions are indexes in the old result.
	Deletions []int `cbor:"deletions"`
	// Updates are indexes in the new result.
	Updates []int `cbor:"updates"`
	// Moves leave out the rows that have only shifted.
	Moves []DiffMove `cbor:"moves"`
}

// A DiffMove has the indexes of a row in the old and in the new result.
type DiffMove struct {
	_    struct{} `cbor:",toarray"`
	From int
	To   int
}

// A Differ compares each list of items with the one before. Its zero value begins with an empty list.
type Differ struct {
	mu   sync.Mutex
	last [][]byte
}

// NewDiffer returns a differ that begins with an empty list.
func NewDiffer() *Differ {
	return &Differ{}
}

// Diff compares items, such as those of [QueryResult.Items], with the items of its last call.
func (d *Differ) Diff(items iter.Seq2[int, *QueryResultItem]) (*Diff, error) {
	var rows [][]byte
	for _, item := range items {
		rows = append(rows, item.row)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	diff, err := callProcess[*Diff]("results.diff", abridge(d.last, rows))
	if err == nil {
		d.last = rows
	}
	return diff, err
}

// lookahead is the number of old rows among which a row is sought.
const lookahead = 64

// abridge encodes two lists. A negative length replaces each run of rows that an observer has kept in the same memory.
func abridge(old, rows [][]byte) fields {
	before, after := []byte{}, []byte{} // nil would be encoded as null
	shared := 0
	endRun := func() {
		if shared > 0 {
			before = binary.BigEndian.AppendUint32(before, uint32(-shared))
			after = binary.BigEndian.AppendUint32(after, uint32(-shared))
			shared = 0
		}
	}
	for _, row := range rows {
		skipped := slices.IndexFunc(old[:min(len(old), lookahead)], func(other []byte) bool {
			return len(row) > 0 && &other[0] == &row[0]
		})
		if skipped != 0 {
			endRun()
		}
		if skipped < 0 {
			after = appendRows(after, row)
		} else {
			before, old = appendRows(before, old[:skipped]...), old[skipped+1:]
			shared++
		}
	}
	endRun()
	return fields{"before": appendRows(before, old...), "after": after}
}

func appendRows(data []byte, rows ...[]byte) []byte {
	for _, row := range rows {
		data = append(binary.BigEndian.AppendUint32(data, uint32(len(row))), row...)
	}
	return data
}
