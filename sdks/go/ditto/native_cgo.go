//go:build cgo && (unix || windows)

package ditto

/*
#cgo linux LDFLAGS: -ldl
#cgo noescape ibid_call
#cgo nocallback ibid_call
#cgo noescape ibid_send
#cgo nocallback ibid_send

#include "system.h"

// These declarations repeat those of ibid.h, which a module from a proxy lacks.
typedef struct {
	uint8_t *data;
	size_t length;
} ibid_bytes;

typedef int32_t (*starter)(uint64_t, uint64_t, const char *, const void *, size_t, ibid_bytes *);

static struct {
	int32_t (*set_heap_limit)(uint64_t, ibid_bytes *);
	int32_t (*queue_open)(uint64_t *, ibid_bytes *);
	void (*queue_close)(uint64_t);
	int32_t (*call)(uint64_t, const char *, const void *, size_t, ibid_bytes *);
	starter send, watch;
	void (*cancel)(uint64_t, uint64_t);
	int32_t (*next)(uint64_t, int32_t, uint64_t *, ibid_bytes *);
	void (*free)(void *);
} ibid;

#define FIND(name) (ibid.name = find_function(library, "ibid_" #name))

// The failure is copied here, because it belongs to the thread, and a goroutine may change its thread.
static int load(const char *path, char *failure, size_t capacity) {
	void *library = open_library(path);
	if (library && FIND(set_heap_limit) && FIND(queue_open) && FIND(queue_close) && FIND(call) && FIND(send) &&
			FIND(watch) && FIND(cancel) && FIND(next) && FIND(free)) {
		return 1;
	}
	describe_failure(path, failure, capacity);
	return 0;
}

static int32_t ibid_set_heap_limit(uint64_t bytes, ibid_bytes *out) { return ibid.set_heap_limit(bytes, out); }
static int32_t ibid_queue_open(uint64_t *queue, ibid_bytes *out) { return ibid.queue_open(queue, out); }
static void ibid_queue_close(uint64_t queue) { ibid.queue_close(queue); }
static void ibid_cancel(uint64_t queue, uint64_t id) { ibid.cancel(queue, id); }
static int32_t ibid_next(uint64_t queue, uint64_t *id, ibid_bytes *out) { return ibid.next(queue, -1, id, out); }
static void ibid_free(void *data) { ibid.free(data); }

static int32_t ibid_call(uint64_t queue, const char *method, const void *request, size_t length, ibid_bytes *out) {
	return ibid.call(queue, method, request, length, out);
}

static int32_t ibid_send(uint64_t queue, uint64_t id, const char *method, const void *request, size_t length,
		ibid_bytes *out) {
	return ibid.send(queue, id, method, request, length, out);
}

static int32_t ibid_watch(uint64_t queue, uint64_t id, const char *method, const void *request, size_t length,
		ibid_bytes *out) {
	return ibid.watch(queue, id, method, request, length, out);
}
*/
import "C"

import (
	"bytes"
	"errors"
	"unsafe"
)

// A cLibrary has the functions of ibid.h, and all the code that depends on the operating system. Call load first.
type cLibrary struct{}

func (cLibrary) load(path string) error {
	var failure [1024]C.char
	if C.load(chars(path+"\x00"), &failure[0], C.size_t(len(failure))) == 0 {
		return errors.New(C.GoString(&failure[0]))
	}
	return nil
}

func (cLibrary) setHeapLimit(limit uint64) nativeMessage {
	var out C.ibid_bytes
	return take(C.ibid_set_heap_limit(C.uint64_t(limit), &out), &out)
}

func (cLibrary) openQueue() (queue, nativeMessage) {
	var q C.uint64_t
	var out C.ibid_bytes
	message := take(C.ibid_queue_open(&q, &out), &out)
	return queue(q), message
}

func (cLibrary) closeQueue(q queue) {
	C.ibid_queue_close(C.uint64_t(q))
}

func (cLibrary) call(q queue, method string, request []byte) nativeMessage {
	var out C.ibid_bytes
	return take(C.ibid_call(C.uint64_t(q), chars(method+"\x00"), start(request), C.size_t(len(request)), &out), &out)
}

func (cLibrary) send(q queue, id uint64, method string, request []byte) nativeMessage {
	var out C.ibid_bytes
	name, length := chars(method+"\x00"), C.size_t(len(request))
	return take(C.ibid_send(C.uint64_t(q), C.uint64_t(id), name, start(request), length, &out), &out)
}

func (cLibrary) watch(q queue, id uint64, method string, request []byte) nativeMessage {
	var out C.ibid_bytes
	name, length := chars(method+"\x00"), C.size_t(len(request))
	return take(C.ibid_watch(C.uint64_t(q), C.uint64_t(id), name, start(request), length, &out), &out)
}

func (cLibrary) cancel(q queue, id uint64) {
	C.ibid_cancel(C.uint64_t(q), C.uint64_t(id))
}

func (cLibrary) next(q queue) (uint64, nativeMessage) {
	var id C.uint64_t
	var out C.ibid_bytes
	message := take(C.ibid_next(C.uint64_t(q), &id, &out), &out)
	return uint64(id), message
}

// thread identifies the thread on which the caller runs.
func (cLibrary) thread() uintptr {
	return uintptr(C.current_thread())
}

func chars(terminated string) *C.char {
	return (*C.char)(unsafe.Pointer(unsafe.StringData(terminated)))
}

func start(request []byte) unsafe.Pointer {
	return unsafe.Pointer(unsafe.SliceData(request))
}

// take moves the library's bytes into Go's heap.
func take(kind C.int32_t, out *C.ibid_bytes) nativeMessage {
	message := nativeMessage{status: status(kind)}
	if out.data != nil {
		message.body = bytes.Clone(unsafe.Slice((*byte)(out.data), out.length))
		C.ibid_free(unsafe.Pointer(out.data))
	}
	return message
}
