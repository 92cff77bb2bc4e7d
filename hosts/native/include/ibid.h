/* Ibid, an offline-first document database that syncs. SPDX-License-Identifier: Apache-2.0
 *
 * A program opens a queue, and makes named calls through it, such as "database.open" and "store.execute". A request is
 * a JSON object or a CBOR map, and is answered in the same encoding. An empty request is CBOR without arguments. An
 * error is an object with "code" and "message". The file ibid-calls.md, beside this one, lists the calls.
 *
 * Any thread may call any function, but a signal handler may not. A request is copied before its function returns.
 * The library does not survive fork(): in the child of a process that has opened a queue, every queue is closed. */
#ifndef IBID_H
#define IBID_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

/* One client of the library. A handle is never 0, and is never reused, so a stale one only causes an error. */
typedef uint64_t ibid_queue;

/* An answer. The receiver passes data to ibid_free. A zero byte follows the last byte, so JSON is a C string.
 * A function that returns no answer sets data to NULL. Pass NULL in place of an ibid_bytes to discard the answer. */
typedef struct {
    uint8_t *data;
    size_t length;
} ibid_bytes;

/* What the functions return. */
enum {
    IBID_REPLY = 0,   /* Success. A request has ended. */
    IBID_ERROR = 1,   /* A function, a request or a watch has failed. */
    IBID_EVENT = 2,   /* A watch has news, and goes on. */
    IBID_PENDING = 3, /* There is no message yet. */
    IBID_CLOSED = 4   /* The queue is closed. */
};

/* Limits the heap that all databases of the process share, from 32 MiB to 32 GiB. The default is the variable
 * IBID_HEAP_MB, or else 512 MiB. After the first ibid_queue_open, any other limit is an error. The error is JSON. */
int32_t ibid_set_heap_limit(uint64_t bytes, ibid_bytes *error);

/* Opens a queue, and returns IBID_REPLY or IBID_ERROR. The error is JSON. The first queue starts the library.
 *
 * A queue has the calls of the process at once, and those of a database after the request "database.open" or
 * "database.attach". The request "database.close" is answered once the folder is unlocked. By then each write has its
 * outcome, and the other calls of the database have failed with "store/closed". */
int32_t ibid_queue_open(ibid_queue *queue, ibid_bytes *error);

/* Cancels the calls of a queue, rolls back its transactions, and discards its messages. Writes that were sent still
 * run. If no other queue is attached to the database, that closes in the background, and a later "database.open" of
 * its folder waits for this. The function returns at once and is idempotent, so a finalizer may call it. */
void ibid_queue_close(ibid_queue queue);

/* Makes a request, and waits for its answer: IBID_REPLY or IBID_ERROR. A closed queue is the error "store/closed".
 * A statement runs on the calling thread, and takes effect after those that were sent through the same queue. */
int32_t ibid_call(ibid_queue queue, const char *method, const void *request, size_t length, ibid_bytes *answer);

/* Starts a request or a watch, without waiting. The caller chooses the id, from 1 to 2^53; no call of the queue that is
 * still in flight may have it. The first message may reach another thread before this function returns.
 *
 *   IBID_PENDING  The messages of the call come through the queue, with this id.
 *   IBID_REPLY    The call was a read by id, and has its answer already. Never if answer is NULL.
 *   IBID_ERROR    The call has failed, and has no messages. If answer is NULL, that means that the id, a pointer or
 *                 the length is invalid, or that the queue or the heap is full; other errors come through the queue.
 *   IBID_CLOSED   The queue is closed, and answer is NULL. */
int32_t ibid_send(ibid_queue queue, uint64_t id, const char *method, const void *request, size_t length,
                  ibid_bytes *answer);

/* Starts a watch, and waits until it is checked, but never for a write. Returns IBID_ERROR, such as for an invalid
 * query, or IBID_PENDING: its events, and an error that ends it, then come through the queue. A request may be started
 * in this way too. */
int32_t ibid_watch(ibid_queue queue, uint64_t id, const char *method, const void *request, size_t length,
                   ibid_bytes *error);

/* Ends a watch, or drops the answer to a request. A read then stops, and a write still runs. A message with this id
 * may still follow, so do not use the id again. An unknown id is ignored. */
void ibid_cancel(ibid_queue queue, uint64_t id);

/* Takes the next message of a queue, and returns its kind: IBID_REPLY, IBID_ERROR or IBID_EVENT. Returns IBID_PENDING
 * after the timeout, which a negative number turns off, and IBID_CLOSED once the queue is closed. */
int32_t ibid_next(ibid_queue queue, int32_t timeout_ms, uint64_t *id, ibid_bytes *message);

/* Receives a message, and must pass data to ibid_free. It may call any function of the library. Its last call has
 * IBID_CLOSED and no data; only then may its context be freed. */
typedef void (*ibid_listener)(void *context, uint64_t id, int32_t status, uint8_t *data, size_t length);

/* Starts a thread that passes the messages of a queue to a listener. Returns IBID_REPLY, or IBID_ERROR if the listener
 * is NULL or the thread cannot start; the listener is then never called. The thread blocks asynchronous signals. */
int32_t ibid_listen(ibid_queue queue, ibid_listener listener, void *context);

/* Dart_PostCObject of Dart's VM. */
typedef bool (*ibid_dart_post)(int64_t port, void *message);

/* For Dart, whose isolates may end at any time and so cannot have a listener. Returns IBID_PENDING, and then posts the
 * next message of a queue to a port, as a list of its id, its kind and its bytes. A closed queue posts nothing, and a
 * closed port closes the queue. Returns IBID_ERROR if post is NULL or no thread can start. */
int32_t ibid_post_next(ibid_queue queue, ibid_dart_post post, int64_t port);

/* For an event loop, such as Node's. Opens a queue as ibid_queue_open does, and returns a socket that stands for it.
 * Closing the socket closes the queue. After a shutdown for writing, the library closes its end once the queue is
 * closed. On Windows the function fails with "sdk/unsupported".
 *
 * A frame has a header of 13 bytes: the length of its body in 4 and an id in 8, both big-endian, and one more byte.
 *
 *   to the library    That byte is the length of the method's name, which precedes the body. The frame acts as
 *                     ibid_send, or without a name as ibid_cancel.
 *   from the library  That byte is IBID_REPLY, IBID_ERROR or IBID_EVENT, and the body is the message.
 *
 * Keep reading while you write, because the library may stop reading until its frames are taken. */
int32_t ibid_stream_open(int *socket, ibid_bytes *error);

/* Frees the data of an answer or a message. NULL is ignored. */
void ibid_free(void *data);

#ifdef __cplusplus
}
#endif

#endif
