package ditto

import (
	"cmp"
	"context"
	"runtime"
	"strconv"
	"sync/atomic"
)

// A TransactionCompletionAction is the way in which a transaction ends.
type TransactionCompletionAction int

// The ends of a transaction.
const (
	TransactionCompletionActionCommit TransactionCompletionAction = iota
	TransactionCompletionActionRollback
)

// TransactionOptions describe a transaction. Nil means a read-write one.
type TransactionOptions struct {
	// Hint names the transaction in the log if it is slow.
	Hint string
	// IsReadOnly makes the transaction read one state of the database, without delaying any write.
	IsReadOnly bool
}

// TransactionInfo describes a transaction that has begun.
type TransactionInfo struct {
	ID         string
	Hint       string
	IsReadOnly bool
}

// A TransactionFunc runs the statements of a transaction, and decides how it ends.
type TransactionFunc = func(*Transaction) (TransactionCompletionAction, error)

// A Transaction runs statements that see each other's writes, and take effect together or not at all.
type Transaction struct {
	client  *client
	ctx     context.Context
	token   int64
	options TransactionOptions
	commit  atomic.Pointer[uint64]
	// isOver is set once the function has returned. The context may end later, and then says nothing of the outcome.
	isOver atomic.Bool
}

// Transaction runs fn in a transaction, and returns how that has ended. An error or a panic of fn rolls it back.
//
// One read-write transaction runs at a time, and all other writes wait for it. So if fn itself writes through the
// store or begins another read-write transaction, that fails with [ErrQueryExecution]. Other goroutines that fn waits
// for must write through the transaction too; otherwise they wait until it has been idle for
// transaction_idle_timeout_seconds, and it fails with [ErrStoreTransactionTimeout].
func (s *Store) Transaction(options *TransactionOptions, fn TransactionFunc) (TransactionCompletionAction, error) {
	return s.TransactionContext(context.Background(), options, fn)
}

// TransactionContext is like [Store.Transaction], and rolls back as soon as the context ends. A commit that has begun
// is awaited, so the context's error always means that nothing was written.
func (s *Store) TransactionContext(
	ctx context.Context, options *TransactionOptions, fn TransactionFunc,
) (TransactionCompletionAction, error) {
	const rolledBack = TransactionCompletionActionRollback
	if fn == nil {
		return rolledBack, errNoHandler("Transaction")
	}
	t, err := s.begin(ctx, options)
	if err != nil {
		return rolledBack, err
	}
	// Whoever stops this first ends the transaction: the context, the commit, or the deferred rollback.
	claimEnd := context.AfterFunc(ctx, t.rollBack)
	defer func() {
		if claimEnd() {
			t.rollBack()
		}
	}()
	if action, err := s.run(t, fn); err != nil || action != TransactionCompletionActionCommit {
		return rolledBack, err
	}
	if ctx.Err() != nil || !claimEnd() {
		return rolledBack, ctx.Err()
	}
	reply, err := call[resultReply](context.Background(), s.client, "transaction.commit", fields{"transaction": t.token})
	if err != nil {
		t.rollBack() // the request may not have reached the engine
		return rolledBack, err
	}
	t.commit.Store(reply.Commit)
	return TransactionCompletionActionCommit, nil
}

// TransactionWithResult runs fn in a transaction, which commits unless fn fails, and returns the value of fn.
func TransactionWithResult[T any](store *Store, opts *TransactionOptions, fn func(*Transaction) (T, error)) (T, error) {
	var value, zero T
	_, err := store.Transaction(opts, func(t *Transaction) (action TransactionCompletionAction, err error) {
		value, err = fn(t)
		return TransactionCompletionActionCommit, err
	})
	if err != nil {
		return zero, err
	}
	return value, nil
}

func (s *Store) begin(ctx context.Context, options *TransactionOptions) (*Transaction, error) {
	t := &Transaction{client: s.client, ctx: ctx}
	if options != nil {
		t.options = *options
	}
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	arguments := fields{
		"hint":       absentIfEmpty(t.options.Hint),
		"isReadOnly": t.options.IsReadOnly,
		"isNested":   s.isInTransaction(),
		"isAwaited":  true,
	}
	request := func() (err error) {
		t.token, err = call[int64](context.Background(), s.client, "transaction.begin", arguments)
		return err
	}
	if ctx.Done() == nil {
		return t, request()
	}
	// Cancelling the request could drop the reply of a transaction that has the lock, which nobody would then end.
	begun := make(chan error)
	go func() {
		err := request()
		select {
		case begun <- err:
		case <-ctx.Done():
			if err == nil {
				t.rollBack()
			}
		}
	}()
	select {
	case err := <-begun:
		return t, err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// run calls fn. Go has no identity of goroutines, so a writer's goroutine is locked to its thread, which has one.
func (s *Store) run(t *Transaction, fn TransactionFunc) (TransactionCompletionAction, error) {
	if !t.options.IsReadOnly {
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		thread := library.thread()
		s.writer.Store(&thread)
		defer s.writer.CompareAndSwap(&thread, nil)
	}
	defer t.isOver.Store(true)
	return fn(t)
}

// isInTransaction reports whether the caller is the function of a read-write transaction. The second load shows that
// the thread was still locked when the caller ran on it.
func (s *Store) isInTransaction() bool {
	writer := s.writer.Load()
	return writer != nil && *writer == library.thread() && writer == s.writer.Load()
}

func (t *Transaction) rollBack() {
	logFailure("The rollback of a transaction", t.client.do("transaction.rollback", fields{"transaction": t.token}))
}

// Info describes the transaction.
func (t *Transaction) Info() TransactionInfo {
	return TransactionInfo{ID: strconv.FormatInt(t.token, 16), Hint: t.options.Hint, IsReadOnly: t.options.IsReadOnly}
}

// Execute runs a statement under the transaction's context. One that fails leaves the transaction as it was.
func (t *Transaction) Execute(query string, args ...QueryArguments) (*QueryResult, error) {
	return t.ExecuteContext(t.ctx, query, args...)
}

// ExecuteContext is like [Transaction.Execute], and stops waiting when the context ends. The statement may then still
// become part of the transaction, so the function should return the error.
func (t *Transaction) ExecuteContext(ctx context.Context, query string, args ...QueryArguments) (*QueryResult, error) {
	defer runtime.KeepAlive(args) // an attachment among them must stay pinned
	if t.isOver.Load() {
		return nil, newError(ErrQueryExecution, "The transaction has ended; run its statements before its function returns")
	}
	request, err := newStatement(query, merge(args))
	if err != nil {
		return nil, err
	}
	request.Transaction = &t.token
	reply, err := call[resultReply](ctx, t.client, "transaction.execute", &request)
	if err != nil {
		return nil, cmp.Or(t.ctx.Err(), err)
	}
	return reply.result(&t.commit), nil
}
