package ditto

import (
	"context"
	"iter"
	"runtime/debug"
	"sync/atomic"
)

// The numbers of unread events that a watch keeps. A further event replaces the oldest.
const (
	keepLatest = 1
	keepMany   = 1024
)

// A watch is a call that has events until it is cancelled or fails.
type watch struct {
	client *client
	id     uint64
	method string
	unread chan []byte
	life   context.Context
	end    context.CancelCauseFunc
}

func (c *client) newWatch(method string, capacity int) *watch {
	life, end := context.WithCancelCause(context.Background())
	return &watch{client: c, id: c.newID(), method: method, unread: make(chan []byte, capacity), life: life, end: end}
}

// start returns once the library has checked the arguments. The owner is the watch itself, or a value that embeds it.
func (w *watch) start(owner receiver, arguments any) error {
	request, err := encodeRequest(w.method, arguments)
	if err == nil {
		err = w.client.register(w.id, owner)
	}
	if err == nil {
		if message := w.client.queue.watch(w.id, w.method, request); message.status != statusPending {
			_, err = bodyOf(message)
		}
	}
	if err != nil {
		w.stop(err)
	}
	return err
}

func (w *watch) receive(message nativeMessage) {
	if message.status != statusEvent {
		_, err := bodyOf(message)
		w.end(err)
		return
	}
	for {
		select {
		case w.unread <- message.body:
			return
		default:
		}
		select {
		case <-w.unread:
		default:
		}
	}
}

// stop ends the watch, because of a failure or, with nil, at the app's request.
func (w *watch) stop(cause error) {
	w.end(cause)
	if w.client.unregister(w.id) {
		w.client.queue.cancel(w.id)
	}
}

// Cancel ends it. It does not wait for a handler that is running, and a second call does nothing.
func (w *watch) Cancel() {
	w.stop(nil)
}

// Stop is the same as Cancel.
func (w *watch) Stop() {
	w.Cancel()
}

// IsCancelled reports whether it has ended, for any reason.
func (w *watch) IsCancelled() bool {
	return w.life.Err() != nil
}

// Done returns a channel that is closed when it has ended.
func (w *watch) Done() <-chan struct{} {
	return w.life.Done()
}

// Err returns the failure that has ended it, such as [ErrStoreClosed]. It is nil before the end, and after Cancel.
func (w *watch) Err() error {
	if cause := context.Cause(w.life); cause != context.Canceled {
		return cause
	}
	return nil
}

// events yields the events of a watch until its end. Leaving the loop cancels the watch.
func events[T any](w *watch) iter.Seq[T] {
	return func(yield func(T) bool) {
		defer w.Cancel()
		for {
			select {
			case <-w.Done():
				return
			case body := <-w.unread:
				event, err := decode[T](body)
				if err != nil {
					w.stop(err)
				}
				if w.IsCancelled() || !yield(event) {
					return
				}
			}
		}
	}
}

// An Observer calls a handler until it is cancelled or the database closes. If it could not start, Err tells why.
type Observer struct {
	*watch
}

// observe passes the events of a watch without arguments to a handler, on a new goroutine.
func observe[T any](c *client, method string, capacity int, handler func(T)) *Observer {
	w := c.newWatch(method, capacity)
	if handler == nil {
		w.stop(errNoHandler(method))
	} else if w.start(w, nil) == nil {
		go func() {
			for event := range events[T](w) {
				guard("The handler of "+method, func() { handler(event) })
			}
			logFailure("The observer of "+method, w.Err())
		}()
		return &Observer{w}
	}
	logFailure("The observer of "+method, w.Err())
	return &Observer{w}
}

// guard runs a callback of the app, and returns false if it has panicked.
func guard(name string, callback func()) (hasReturned bool) {
	defer func() {
		if value := recover(); value != nil {
			LogErrorF("%s has panicked: %v\n%s", name, value, debug.Stack())
		}
	}()
	callback()
	return true
}

// answerQuestions replaces the watch through which the library asks the app, or with a nil handler only ends it. Each
// question gets a goroutine, so a handler that hangs does not keep the app from answering the next one.
func answerQuestions[T any](c *client, method string, current *atomic.Pointer[Observer], handler func(T)) error {
	var next *Observer
	if handler != nil {
		next = observe(c, method, keepMany, func(question T) { go handler(question) })
		if err := next.Err(); err != nil {
			return err
		}
	}
	if former := current.Swap(next); former != nil {
		former.Cancel()
	}
	return nil
}
