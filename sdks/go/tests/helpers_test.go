package tests

import (
	"errors"
	"reflect"
	"testing"
	"time"

	"ibid/ditto"
)

// limit is the deadline of everything that must happen.
const limit = 60 * time.Second

const (
	commit   = ditto.TransactionCompletionActionCommit
	rollback = ditto.TransactionCompletionActionRollback
)

func must[T any](value T, err error) T {
	check(err)
	return value
}

// check panics, unlike t.Fatal, so that any goroutine may use it.
func check(err error) {
	if err != nil {
		panic(err)
	}
}

func errorOf[T any](_ T, err error) error {
	return err
}

func newConfig(t *testing.T) *ditto.DittoConfig {
	return ditto.DefaultDittoConfig().WithDatabaseID("shop").WithPersistenceDirectory(t.TempDir())
}

// open returns a database that closes with the test.
func open(t *testing.T) *ditto.Ditto {
	db := must(ditto.Open(newConfig(t)))
	t.Cleanup(func() { check(db.Close()) })
	return db
}

func insert(on ditto.QueryExecutor, car any) (*ditto.QueryResult, error) {
	return on.Execute("INSERT INTO cars DOCUMENTS (:car)", ditto.QueryArguments{"car": car})
}

func car(id any) ditto.Document {
	return ditto.Document{"_id": id}
}

func idsIn(result *ditto.QueryResult) (ids []any) {
	for _, item := range result.Items() {
		ids = append(ids, item.Value()["_id"])
	}
	return ids
}

func wantCars(t *testing.T, on ditto.QueryExecutor, ids ...any) {
	t.Helper()
	wantEqual(t, idsIn(must(on.Execute("SELECT _id FROM cars ORDER BY _id"))), ids)
}

func wantEqual[T any](t *testing.T, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %#v, want %#v", got, want)
	}
}

func wantError(t *testing.T, got, want error) {
	t.Helper()
	if !errors.Is(got, want) {
		t.Errorf("got the error %v, want %v", got, want)
	}
}

func receive[T any](t *testing.T, values <-chan T) (value T) {
	t.Helper()
	select {
	case value = <-values:
	case <-time.After(limit):
		t.Fatal("nothing has arrived")
	}
	return value
}

func await(t *testing.T, what string, isTrue func() bool) {
	t.Helper()
	for deadline := time.Now().Add(limit); !isTrue(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal("waited in vain until " + what)
		}
	}
}

// awaitStatements waits until the engine has this many unfinished statements, besides the one that counts them.
func awaitStatements(t *testing.T, store *ditto.Store, count int64) {
	t.Helper()
	await(t, "the statements have reached the engine", func() bool {
		return must(store.Execute("SELECT COUNT(*) AS n FROM system:active_requests")).Item(0).Value()["n"] == count+1
	})
}

// inBackground runs a function on a goroutine, and returns the channel of its error.
func inBackground(run func() error) <-chan error {
	ended := make(chan error, 1)
	go func() { ended <- run() }()
	return ended
}

// holdLock begins a read-write transaction, and returns the function that commits it.
func holdLock(t *testing.T, store *ditto.Store) (release func() error) {
	begun, released := make(chan struct{}), make(chan struct{})
	ended := inBackground(func() error {
		return errorOf(store.Transaction(nil, func(*ditto.Transaction) (ditto.TransactionCompletionAction, error) {
			close(begun)
			<-released
			return commit, nil
		}))
	})
	receive(t, begun)
	return func() error {
		close(released)
		return receive(t, ended)
	}
}

// captureLog returns the lines of the log until the test ends.
func captureLog(t *testing.T) <-chan string {
	lines := make(chan string, 10_000)
	ditto.SetCustomLogCallback(func(level ditto.LogLevel, message string) { lines <- level.String() + ": " + message })
	t.Cleanup(func() { ditto.SetCustomLogCallback(nil) })
	return lines
}
