package tests

import (
	"context"
	"runtime"
	"runtime/pprof"
	"testing"

	"ibid/ditto"
)

func TestAPanicRollsBack(t *testing.T) {
	store := open(t).Store()
	func() {
		defer func() { wantEqual(t, recover(), "stop") }()
		must(store.Transaction(nil, func(tx *ditto.Transaction) (ditto.TransactionCompletionAction, error) {
			must(insert(tx, car("a")))
			panic("stop")
		}))
	}()
	must(insert(store, car("b")))
	wantCars(t, store, "b")
}

func TestAGoroutineThatExitsRollsBack(t *testing.T) {
	store, exited := open(t).Store(), make(chan struct{})
	go func() {
		defer close(exited)
		must(store.Transaction(nil, func(tx *ditto.Transaction) (ditto.TransactionCompletionAction, error) {
			must(insert(tx, car("a")))
			runtime.Goexit() // as t.Fatal does
			return commit, nil
		}))
	}()
	receive(t, exited)
	check(receive(t, inBackground(func() error { return errorOf(insert(store, car("b"))) })))
	wantCars(t, store, "b")
}

func TestOnlyTheTransactionsOwnGoroutineIsNested(t *testing.T) {
	store, other := open(t).Store(), open(t).Store()
	var waiting <-chan error
	inside := must(ditto.TransactionWithResult(store, nil, func(tx *ditto.Transaction) (*ditto.QueryResult, error) {
		wantError(t, errorOf(insert(store, car("nested"))), ditto.ErrQueryExecution)
		wantError(t, errorOf(store.TransactionContext(t.Context(), nil, failIfCalled(t))), ditto.ErrQueryExecution)
		must(insert(other, car("elsewhere")))
		waiting = inBackground(func() error { return errorOf(insert(store, car("later"))) })
		awaitStatements(t, store, 1)
		result := must(insert(tx, car("inside")))
		_, hasCommit := result.CommitID()
		wantEqual(t, hasCommit, false)
		return result, nil
	}))
	check(receive(t, waiting))
	wantCars(t, store, "inside", "later")
	_, hasCommit := inside.CommitID()
	wantEqual(t, hasCommit, true)
}

func TestATransactionThatAwaitsAnotherGoroutinesWriteTimesOut(t *testing.T) {
	store := open(t).Store()
	must(store.Execute("ALTER SYSTEM SET transaction_idle_timeout_seconds = 1"))
	action, err := store.Transaction(nil, func(*ditto.Transaction) (ditto.TransactionCompletionAction, error) {
		return commit, receive(t, inBackground(func() error { return errorOf(insert(store, car("outside"))) }))
	})
	wantError(t, err, ditto.ErrStoreTransactionTimeout)
	wantEqual(t, action, rollback)
	wantCars(t, store, "outside")
}

func failIfCalled(t *testing.T) ditto.TransactionFunc {
	return func(*ditto.Transaction) (ditto.TransactionCompletionAction, error) {
		t.Error("the transaction has run")
		return rollback, nil
	}
}

func TestAContextCancelsWritesThatWaitForTheLock(t *testing.T) {
	store := open(t).Store()
	release := holdLock(t, store)
	ctx, cancel := context.WithCancel(t.Context())
	transaction := inBackground(func() error { return errorOf(store.TransactionContext(ctx, nil, failIfCalled(t))) })
	write := inBackground(func() error {
		return errorOf(store.ExecuteContext(ctx, "INSERT INTO cars DOCUMENTS ({'_id': 'cancelled'})"))
	})
	awaitStatements(t, store, 1)
	cancel()
	wantError(t, receive(t, write), context.Canceled)
	wantError(t, receive(t, transaction), context.Canceled)
	check(release())

	must(insert(store, car("later")))
	wantCars(t, store, "later")
}

func TestAContextRollsBackWhileTheFunctionStillRuns(t *testing.T) {
	store := open(t).Store()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	action, err := store.TransactionContext(ctx, nil, func(tx *ditto.Transaction) (ditto.TransactionCompletionAction, error) {
		must(insert(tx, car("dropped")))
		cancel()
		check(receive(t, inBackground(func() error { return errorOf(insert(store, car("kept"))) })))
		wantError(t, errorOf(insert(tx, car("late"))), context.Canceled)
		return commit, nil
	})
	wantError(t, err, context.Canceled)
	wantEqual(t, action, rollback)
	wantCars(t, store, "kept")
}

func TestThousandsOfGoroutinesWaitWithoutThreads(t *testing.T) {
	const writers = 2000
	store := open(t).Store()
	threads := pprof.Lookup("threadcreate")
	threadsBefore := threads.Count()
	release := holdLock(t, store)
	ended := make(chan error)
	for id := range writers {
		go func() { ended <- errorOf(insert(store, car(id))) }()
	}
	awaitStatements(t, store, writers) // so reads pass the writes
	check(release())
	for range writers {
		check(receive(t, ended))
	}
	wantEqual(t, must(store.Execute("SELECT _id FROM cars")).ItemCount(), writers)
	if created := threads.Count() - threadsBefore; created > 100 {
		t.Errorf("the writers have taken %d threads", created)
	}
}

func TestACommittedTransactionDoesNotReportItsContext(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	var kept *ditto.Transaction
	must(open(t).Store().TransactionContext(ctx, nil, func(tx *ditto.Transaction) (ditto.TransactionCompletionAction, error) {
		kept = tx
		return commit, nil
	}))
	cancel()
	wantError(t, errorOf(insert(kept, car("late"))), ditto.ErrQueryExecution)
}
