package ditto

import (
	"context"
	"maps"
	"runtime"
	"sync/atomic"
)

// A Store reads and writes the documents on this device. It never waits for the network.
type Store struct {
	client *client
	// writer is the thread of the function of the read-write transaction, while that function runs.
	writer atomic.Pointer[uintptr]
}

// QueryExecutor is what a [*Store] and a [*Transaction] have in common.
type QueryExecutor interface {
	Execute(query string, args ...QueryArguments) (*QueryResult, error)
	ExecuteContext(ctx context.Context, query string, args ...QueryArguments) (*QueryResult, error)
}

// A statement has the arguments of all calls that take DQL.
type statement struct {
	Query       string `cbor:"query"`
	Args        []byte `cbor:"args,omitempty"`
	Transaction *int64 `cbor:"transaction,omitempty"`
	IsNested    bool   `cbor:"isNested,omitempty"`
	IsAwaited   bool   `cbor:"isAwaited,omitempty"`
	WithDiff    bool   `cbor:"withDiff,omitempty"`
	Priority    string `cbor:"priority,omitempty"`
}

func newStatement(query string, args QueryArguments) (request statement, err error) {
	request.Query = query
	if len(args) > 0 {
		request.Args, err = encodeValue(args, "The arguments", ErrQueryArgumentsInvalid)
	}
	if err != nil { // the engine logs the other failures
		callLog[any]("log.invalidArguments", fields{"query": query})
	}
	return request, err
}

// newStatement returns a statement that does not wait for the unfinished writes of other goroutines.
func (s *Store) newStatement(query string, args QueryArguments) (statement, error) {
	request, err := newStatement(query, args)
	request.IsNested, request.IsAwaited = s.isInTransaction(), true
	return request, err
}

func merge(args []QueryArguments) QueryArguments {
	if len(args) == 1 {
		return args[0]
	}
	merged := QueryArguments{}
	for _, more := range args {
		maps.Copy(merged, more)
	}
	return merged
}

// Execute runs a DQL statement. A write is durable when it returns. Of several maps of arguments, the last one wins.
func (s *Store) Execute(query string, args ...QueryArguments) (*QueryResult, error) {
	return s.ExecuteContext(context.Background(), query, args...)
}

// ExecuteContext is like [Store.Execute], and stops the statement when the context ends. A write is then dropped as a
// whole, unless its commit has already begun.
func (s *Store) ExecuteContext(ctx context.Context, query string, args ...QueryArguments) (*QueryResult, error) {
	defer runtime.KeepAlive(args) // an attachment among them must stay pinned
	request, err := s.newStatement(query, merge(args))
	if err != nil {
		return nil, err
	}
	reply, err := call[resultReply](ctx, s.client, "store.execute", &request)
	if err != nil {
		return nil, err
	}
	return reply.result(nil), nil
}
