package tests

import (
	"context"
	"runtime/pprof"
	"strings"
	"testing"

	"ibid/ditto"
)

const allCars = "SELECT * FROM cars ORDER BY position, _id"

func awaitLine(t *testing.T, lines <-chan string, part string) {
	t.Helper()
	for !strings.Contains(receive(t, lines), part) {
		continue
	}
}

func TestASlowOrPanickingHandlerHarmsNoOther(t *testing.T) {
	store, lines := open(t).Store(), captureLog(t)
	must(store.RegisterObserver(allCars, nil, func(*ditto.QueryResult) { <-t.Context().Done() }))
	counts := make(chan int)
	must(store.RegisterObserverWithSignalNext(allCars, nil, func(result *ditto.QueryResult, _ ditto.SignalNext) {
		counts <- result.ItemCount()
		panic("a mistake of the app")
	}))
	wantEqual(t, receive(t, counts), 0)
	awaitLine(t, lines, "has panicked: a mistake of the app")
	must(insert(store, car("a")))
	wantEqual(t, receive(t, counts), 1)
	awaitLine(t, lines, "has panicked: a mistake of the app")
}

func TestAHandlerMayWriteCancelAndClose(t *testing.T) {
	db := open(t)
	closed := make(chan error)
	observer := must(db.Store().RegisterObserver(allCars, nil, func(result *ditto.QueryResult) {
		if result.ItemCount() == 0 {
			must(insert(db.Store(), car("a")))
			return
		}
		db.Store().Observers()[0].Cancel()
		wantEqual(t, len(db.Store().Observers()), 0)
		closed <- db.Close()
	}))
	check(receive(t, closed))
	wantEqual(t, observer.IsCancelled(), true)
	wantEqual(t, observer.Err(), nil)
	wantEqual(t, db.IsClosed(), true)
}

func TestDiffsOfAnObserverAndADifferAgree(t *testing.T) {
	store, differ := open(t).Store(), ditto.NewDiffer()
	for position, id := range []string{"a", "b", "c", "d"} {
		must(insert(store, ditto.Document{"_id": id, "position": position}))
	}
	diffs := make(chan *ditto.Diff)
	must(store.RegisterObserverWithDiff(allCars, nil, func(result *ditto.QueryResult, diff *ditto.Diff) {
		wantEqual(t, must(differ.Diff(result.Items())), diff)
		diffs <- diff
	}))
	wantEqual(t, receive(t, diffs).Insertions, []int{0, 1, 2, 3})
	must(store.Execute("UPDATE cars SET position = 9 WHERE _id = 'a'"))
	wantEqual(t, receive(t, diffs).Moves, []ditto.DiffMove{{From: 0, To: 3}})
	must(store.Execute("DELETE FROM cars WHERE _id = 'c'"))
	wantEqual(t, receive(t, diffs).Deletions, []int{1})
}

func TestTheSequenceOfResultsEndsWithItsContext(t *testing.T) {
	store := open(t).Store()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var seen []any
	for result, err := range store.Observe(ctx, allCars) {
		switch {
		case err != nil:
			seen = append(seen, err)
		case result.ItemCount() == 0:
			must(insert(store, car("a")))
		default:
			seen = append(seen, idsIn(result)...)
			cancel()
		}
	}
	wantEqual(t, seen, []any{"a", context.Canceled})
	await(t, "the observer is gone", func() bool { return len(store.Observers()) == 0 })
}

func TestCloseEndsEveryCallAndGoroutine(t *testing.T) {
	db := open(t)
	store := db.Store()
	observer := must(store.RegisterObserver(allCars, nil, func(*ditto.QueryResult) {}))
	subscription := must(db.Sync().RegisterSubscription("SELECT * FROM cars"))
	presence := db.Presence().Observe(func(*ditto.PresenceGraph) {})
	check(db.Presence().SetConnectionRequestHandler(func(*ditto.ConnectionRequest) ditto.ConnectionRequestAuthorization {
		return ditto.ConnectionRequestAuthorizationDeny
	}))
	kept := must(insert(store, car("a")))
	commitID, _ := kept.CommitID()
	release := holdLock(t, store)
	calls := []<-chan error{
		inBackground(func() error { return db.Sync().WhenSyncedToServer(t.Context(), commitID) }),
		inBackground(func() error { return errorOf(store.TransactionContext(t.Context(), nil, failIfCalled(t))) }),
	}
	const write = "INSERT INTO cars DOCUMENTS ({'_id': :id})"
	writes := map[string]<-chan error{
		"b": inBackground(func() error { return errorOf(store.Execute(write, ditto.Document{"id": "b"})) }),
		"c": inBackground(func() error { return errorOf(store.ExecuteContext(t.Context(), write, ditto.Document{"id": "c"})) }),
	}
	awaitStatements(t, store, 2)

	check(db.Close())

	for _, ended := range calls {
		wantError(t, receive(t, ended), ditto.ErrStoreClosed)
	}
	for _, err := range []error{release(), observer.Err(), subscription.Err(), presence.Err(), db.Sync().Start()} {
		wantError(t, err, ditto.ErrStoreClosed)
	}
	wantEqual(t, kept.MutatedDocumentIDs(), []any{"a"})
	await(t, "no goroutine runs code of the SDK", func() bool {
		var stacks strings.Builder
		check(pprof.Lookup("goroutine").WriteTo(&stacks, 1))
		return !strings.Contains(stacks.String(), "ibid/ditto.")
	})

	stored := []any{"a"}
	for _, id := range []string{"b", "c"} {
		if err := receive(t, writes[id]); err == nil {
			stored = append(stored, id)
		} else {
			wantError(t, err, ditto.ErrStoreClosed)
		}
	}
	db = must(ditto.Open(newConfig(t).WithPersistenceDirectory(db.AbsolutePersistenceDirectory())))
	wantCars(t, db.Store(), stored...)
	check(db.Close())
}
