package ditto

import (
	"bytes"
	"encoding/binary"
	"iter"
	"sync"
	"sync/atomic"
)

// A QueryResult is a copy of a statement's rows. It stays readable, also after the database has closed.
type QueryResult struct {
	rows   [][]byte
	ids    []byte
	commit *atomic.Pointer[uint64] // nil for a read; the writes of a transaction share one
}

type resultReply struct {
	Rows   []byte  `cbor:"rows"`
	IDs    []byte  `cbor:"ids"`
	Commit *uint64 `cbor:"commit"`
}

// result returns the result. For a statement of a transaction, laterCommit gets the id when that has committed.
func (r resultReply) result(laterCommit *atomic.Pointer[uint64]) *QueryResult {
	result := &QueryResult{rows: splitRows(r.Rows), ids: r.IDs}
	if r.Commit != nil {
		result.commit = new(atomic.Pointer[uint64])
		result.commit.Store(r.Commit)
	} else if r.IDs != nil {
		result.commit = laterCommit
	}
	return result
}

// splitRows splits the library's format, in which each row has 4 bytes of length and then its CBOR.
func splitRows(data []byte) (rows [][]byte) {
	for len(data) > 0 {
		end := 4 + int(binary.BigEndian.Uint32(data))
		rows, data = append(rows, data[4:end]), data[end:]
	}
	return rows
}

// ItemCount returns the number of rows.
func (r *QueryResult) ItemCount() int {
	return len(r.rows)
}

// Item returns the row with this index, or nil if there is none.
func (r *QueryResult) Item(index int) *QueryResultItem {
	if index < 0 || index >= len(r.rows) {
		return nil
	}
	return &QueryResultItem{row: r.rows[index]}
}

// Items yields the rows with their indexes.
func (r *QueryResult) Items() iter.Seq2[int, *QueryResultItem] {
	return func(yield func(int, *QueryResultItem) bool) {
		for index := range r.rows {
			if !yield(index, r.Item(index)) {
				return
			}
		}
	}
}

// UnmarshalItems decodes all rows of a result, as [QueryResultItem.UnmarshalTo] does.
func UnmarshalItems[T any](result *QueryResult) ([]T, error) {
	values := make([]T, result.ItemCount())
	for index, item := range result.Items() {
		if err := item.UnmarshalTo(&values[index]); err != nil {
			return nil, err
		}
	}
	return values, nil
}

// MutatedDocumentIDs returns the _id of each document that the statement has inserted, updated, deleted or evicted.
func (r *QueryResult) MutatedDocumentIDs() []any {
	if r.ids == nil {
		return nil
	}
	return mustDecode[[]any](r.ids)
}

// CommitID returns the commit of a write, for [Sync.WhenSyncedToServer]. A read has none, and a write in a transaction
// has one once that has committed.
func (r *QueryResult) CommitID() (id uint64, ok bool) {
	if r.commit == nil || r.commit.Load() == nil {
		return 0, false
	}
	return *r.commit.Load(), true
}

// Close is optional, and has no effect: a result holds only memory of Go's, which the garbage collector frees.
func (r *QueryResult) Close() {}

// A QueryResultItem is one row, which is decoded on demand.
type QueryResultItem struct {
	row      []byte
	decoding sync.Once
	value    Document
}

// Value returns the row as a map. It is decoded once for each item.
func (i *QueryResultItem) Value() Document {
	i.decoding.Do(func() { i.value = mustDecode[Document](i.row) })
	return i.value
}

// UnmarshalTo decodes the row into the value that target points to, as json.Unmarshal does. A whole float fits into an
// integer, and no number into a time.Time.
func (i *QueryResultItem) UnmarshalTo(target any) error {
	if err := decodeValue(i.row, target); err != nil {
		return newError(ErrValidationTypeMismatch, "A row does not fit into %T: %v", target, err)
	}
	return nil
}

// CBORData returns the row as CBOR.
func (i *QueryResultItem) CBORData() []byte {
	return bytes.Clone(i.row)
}

// MarshalJSON returns the row as JSON, with bytes in Base64.
func (i *QueryResultItem) MarshalJSON() ([]byte, error) {
	return cborToJSON(i.row)
}

// JSONString returns the text of MarshalJSON. If the library's heap is full, it logs that and returns "".
func (i *QueryResultItem) JSONString() string {
	text, err := i.MarshalJSON()
	logFailure("Writing a row as JSON", err)
	return string(text)
}

// mustDecode decodes a value of the engine into Go's generic types, which can hold them all.
func mustDecode[T any](data []byte) T {
	value, err := decode[T](data)
	if err != nil {
		panic(err)
	}
	return value
}
