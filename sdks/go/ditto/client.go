package ditto

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
)

// fields are the arguments of a call. The library treats nil as absent.
type fields = map[string]any

// A receiver gets the messages of one call. It must not block.
type receiver interface {
	receive(nativeMessage)
}

// A client is a queue of the library, and the goroutine that passes its messages to their receivers.
type client struct {
	queue   queue
	lastID  atomic.Uint64
	stopped chan struct{}

	mu        sync.Mutex
	receivers map[uint64]receiver // nil once the queue has closed
}

// startError returns the error of a function that may run before the runtime, and so reports in JSON.
func startError(message nativeMessage) error {
	if message.status != statusError {
		return nil
	}
	var failure DittoError
	if err := json.Unmarshal(message.body, &failure); err != nil {
		return newError(ErrInternal, "The library has failed to start, and reports %q", message.body)
	}
	return &failure
}

func newClient() (*client, error) {
	q, err := openQueue()
	if err != nil {
		return nil, err
	}
	c := &client{queue: q, stopped: make(chan struct{}), receivers: map[uint64]receiver{}}
	go c.dispatch()
	return c, nil
}

// close ends all calls, and waits until their receivers know.
func (c *client) close() {
	c.queue.close()
	<-c.stopped
}

func (c *client) dispatch() {
	defer close(c.stopped)
	for {
		id, message := c.queue.next()
		if message.status == statusClosed {
			break
		}
		c.mu.Lock()
		target := c.receivers[id]
		if message.status != statusEvent {
			delete(c.receivers, id)
		}
		c.mu.Unlock()
		if target != nil {
			target.receive(message)
		}
	}
	c.mu.Lock()
	unanswered := c.receivers
	c.receivers = nil
	c.mu.Unlock()
	for _, target := range unanswered {
		target.receive(nativeMessage{status: statusClosed})
	}
}

func (c *client) newID() uint64 {
	return c.lastID.Add(1)
}

// register must precede the call, whose first message may arrive at once.
func (c *client) register(id uint64, target receiver) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.receivers == nil {
		return errClosed()
	}
	c.receivers[id] = target
	return nil
}

// unregister returns whether the call was still in flight.
func (c *client) unregister(id uint64) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	_, wasRegistered := c.receivers[id]
	delete(c.receivers, id)
	return wasRegistered
}

// active returns the receivers of one type, in the order of their calls.
func active[T receiver](c *client) []T {
	c.mu.Lock()
	defer c.mu.Unlock()
	var found []T
	for _, id := range slices.Sorted(maps.Keys(c.receivers)) {
		if target, ok := c.receivers[id].(T); ok {
			found = append(found, target)
		}
	}
	return found
}

// An answer is the receiver of a request.
type answer chan nativeMessage

func (a answer) receive(message nativeMessage) {
	if message.status != statusEvent {
		a <- message
	}
}

// send runs a request through the queue, so that no thread waits for it, and the context can cancel it.
func (c *client) send(ctx context.Context, method string, request []byte) ([]byte, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	id, later := c.newID(), make(answer, 1)
	if err := c.register(id, later); err != nil {
		return nil, err
	}
	if message := c.queue.send(id, method, request); message.status != statusPending {
		c.unregister(id)
		return bodyOf(message)
	}
	select {
	case message := <-later:
		return bodyOf(message)
	case <-ctx.Done():
		if !c.unregister(id) {
			return bodyOf(<-later)
		}
		c.queue.cancel(id)
		return nil, ctx.Err()
	}
}

// request runs a request on the caller's thread if it can, which saves three changes of thread.
func (c *client) request(ctx context.Context, method string, arguments any) ([]byte, error) {
	request, err := encodeRequest(method, arguments)
	if err != nil {
		return nil, err
	}
	if ctx.Done() == nil {
		if message, ok := c.queue.tryCall(method, request); ok {
			return bodyOf(message)
		}
	}
	return c.send(ctx, method, request)
}

// do runs a request whose reply is empty.
func (c *client) do(method string, arguments any) error {
	_, err := c.request(context.Background(), method, arguments)
	return err
}

// call runs a request, and decodes its reply.
func call[T any](ctx context.Context, c *client, method string, arguments any) (reply T, err error) {
	body, err := c.request(ctx, method, arguments)
	if err != nil {
		return reply, err
	}
	return decode[T](body)
}

// get runs the request of a getter that has no error in Ditto's API. It logs a failure, and returns the zero value.
func get[T any](c *client, method string) T {
	reply, err := call[T](context.Background(), c, method, nil)
	logFailure("The call "+method, err)
	return reply
}

func encodeRequest(method string, arguments any) ([]byte, error) {
	if arguments == nil {
		return nil, nil
	}
	request, err := encoder.Marshal(arguments)
	if err != nil {
		return nil, newError(ErrValidationInvalid, "The arguments of %s cannot be encoded: %v", method, err)
	}
	return request, nil
}

// bodyOf returns the body of a reply, or else the error that the message stands for.
func bodyOf(message nativeMessage) ([]byte, error) {
	switch message.status {
	case statusReply:
		return message.body, nil
	case statusClosed:
		return nil, errClosed()
	}
	failure, err := decode[DittoError](message.body)
	if err != nil {
		return nil, err
	}
	return nil, &failure
}

func errClosed() error {
	return newError(ErrStoreClosed, "The database is closed")
}

// logFailure logs an error that has no caller to go to. That the database has closed is no news to the app.
func logFailure(what string, err error) {
	if err != nil && !errors.Is(err, ErrStoreClosed) {
		LogErrorF("%s has failed: %v", what, err)
	}
}
