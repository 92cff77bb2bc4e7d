package ditto

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"iter"
	"maps"
	"slices"
	"sync"
)

// A StoreObservationHandler gets the results of an observer.
type StoreObservationHandler = func(result *QueryResult)

// SignalNext allows the next result of an observer. Any goroutine may call it, and a second call does nothing.
type SignalNext = func()

// A StoreObserver follows the result of a query until it is cancelled or the database closes.
type StoreObserver struct {
	queryWatch
}

// A queryWatch is the watch of an observer or a subscription.
type queryWatch struct {
	*watch
	query string
	args  QueryArguments
}

// QueryString returns the query.
func (q queryWatch) QueryString() string {
	return q.query
}

// QueryArguments returns the arguments of the query.
func (q queryWatch) QueryArguments() QueryArguments {
	return maps.Clone(q.args)
}

// RegisterObserver calls the handler with the result of a SELECT, and again whenever that changes. A handler that is
// slower than the changes gets the newest result next. A later failure of the query is logged, and the query runs again
// after the next change.
func (s *Store) RegisterObserver(
	query string, args QueryArguments, handler StoreObservationHandler,
) (*StoreObserver, error) {
	if handler == nil {
		return nil, errNoHandler("RegisterObserver")
	}
	return s.registerObserver(query, args, false, func(next change) {
		handler(next.result)
		next.signal()
	})
}

// RegisterObserverWithSignalNext is like [Store.RegisterObserver], but the next result comes only after signalNext.
func (s *Store) RegisterObserverWithSignalNext(
	query string, args QueryArguments, handler func(result *QueryResult, signalNext SignalNext),
) (*StoreObserver, error) {
	if handler == nil {
		return nil, errNoHandler("RegisterObserverWithSignalNext")
	}
	return s.registerObserver(query, args, false, func(next change) { handler(next.result, next.signal) })
}

// RegisterObserverWithDiff is like [Store.RegisterObserver], and also passes the difference from the last result.
func (s *Store) RegisterObserverWithDiff(
	query string, args QueryArguments, handler func(result *QueryResult, diff *Diff),
) (*StoreObserver, error) {
	if handler == nil {
		return nil, errNoHandler("RegisterObserverWithDiff")
	}
	return s.registerObserver(query, args, true, func(next change) {
		handler(next.result, next.diff)
		next.signal()
	})
}

// Observe yields the result of a SELECT, and then each newer one when the loop's body has finished. A failure of the
// query is yielded too, and the query runs again after the next change. The sequence ends with an error if the query
// is invalid, the context ends or the database closes.
func (s *Store) Observe(ctx context.Context, query string, args ...QueryArguments) iter.Seq2[*QueryResult, error] {
	return func(yield func(*QueryResult, error) bool) {
		if err := ctx.Err(); err != nil {
			yield(nil, err)
			return
		}
		observer, err := s.startObserver(query, merge(args), false)
		if err != nil {
			yield(nil, err)
			return
		}
		defer context.AfterFunc(ctx, observer.Cancel)()
		for next, err := range observer.changes() {
			if !yield(next.result, err) {
				return
			}
			if err == nil {
				next.signal()
			}
		}
		if err := cmp.Or(observer.Err(), ctx.Err()); err != nil {
			yield(nil, err)
		}
	}
}

// Observers returns the observers that have not ended.
func (s *Store) Observers() []*StoreObserver {
	return active[*StoreObserver](s.client)
}

func (s *Store) startObserver(query string, args QueryArguments, withDiff bool) (*StoreObserver, error) {
	request, err := s.newStatement(query, args)
	if err != nil {
		return nil, err
	}
	request.WithDiff = withDiff
	// No event follows a patch until it has been read, so only an older error can be replaced.
	observer := &StoreObserver{queryWatch{s.client.newWatch("store.observe", keepLatest), query, maps.Clone(args)}}
	return observer, observer.start(observer, &request)
}

func (s *Store) registerObserver(
	query string, args QueryArguments, withDiff bool, deliver func(change),
) (*StoreObserver, error) {
	observer, err := s.startObserver(query, args, withDiff)
	if err != nil {
		return nil, err
	}
	go func() {
		name := fmt.Sprintf("The observer of %q", query)
		for next, err := range observer.changes() {
			if err != nil {
				logFailure(name, err)
			} else if !guard(name, func() { deliver(next) }) {
				next.signal()
			}
		}
		logFailure(name, observer.Err())
	}()
	return observer, nil
}

// A change is one result of an observer.
type change struct {
	result *QueryResult
	diff   *Diff
	signal SignalNext
}

// A patch is an event of an observer: either an error, or the way from the last result to the next.
type patch struct {
	Rows  []byte      `cbor:"rows"`
	Base  int         `cbor:"base"`
	Runs  []int       `cbor:"runs"`
	Diff  *Diff       `cbor:"diff"`
	Error *DittoError `cbor:"error"`
}

// apply returns the next rows. The runs are pairs of a start and a length in the last rows followed by the new ones.
func (p patch) apply(last [][]byte) [][]byte {
	added := splitRows(p.Rows)
	next := make([][]byte, 0, p.Base+len(added))
	for run := range slices.Chunk(p.Runs, 2) {
		start, end := run[0], run[0]+run[1]
		next = append(next, last[min(start, p.Base):min(end, p.Base)]...)
		for _, row := range added[max(start-p.Base, 0):max(end-p.Base, 0)] {
			next = append(next, bytes.Clone(row)) // a row that stays must not keep its whole patch in memory
		}
	}
	return next
}

func (o *StoreObserver) changes() iter.Seq2[change, error] {
	return func(yield func(change, error) bool) {
		var rows [][]byte
		for event := range events[patch](o.watch) {
			var next change
			var err error
			if event.Error != nil {
				err = event.Error
			} else {
				rows = event.apply(rows)
				next = change{&QueryResult{rows: rows}, event.Diff, sync.OnceFunc(o.requestNext)}
			}
			if o.IsCancelled() || !yield(next, err) {
				return
			}
		}
	}
}

// requestNext ends the observer if the request fails, since no result would ever follow.
func (o *StoreObserver) requestNext() {
	if err := o.client.do("store.next", fields{"observer": o.id}); err != nil {
		o.stop(err)
	}
}
