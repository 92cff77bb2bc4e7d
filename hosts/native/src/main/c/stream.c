/* Implements ibid_stream_open. One thread reads the frames of a socket and starts their calls, and the queue's listener
 * writes its messages. The library calls no code of the client, whose thread may therefore end at any time. Each
 * thread holds one frame and blocks on the socket, so a backlog stays in the queue, which has limits. */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include "errors.h"
#include "guest.h"
#include "ibid.h"
#include "requests.h"

/* A frame's header has the length of its body, its id, and one byte: the length of a method's name, or a status. */
enum { LENGTH_BYTES = 4, ID_BYTES = 8, LAST_BYTE = LENGTH_BYTES + ID_BYTES, HEADER_BYTES = LAST_BYTE + 1 };

enum { SKIP_BYTES = 16 << 10 };

static const ibid_problem NO_DESCRIPTOR = {"store/backend",
                                           "The process has no file descriptor left for a stream; see ulimit -n"};
static const ibid_problem NO_THREAD = {"store/backend", "The process has no thread left for a stream; see ulimit -u"};
static const ibid_problem NO_MEMORY = {"store/backend", "The process has no memory for the request, which has not run"};

typedef struct {
    ibid_queue queue;
    int socket;
    /* Held while a frame is written. */
    pthread_mutex_t write_lock;
    /* The reader and the listener. The last of them closes the socket. */
    atomic_int users;
} stream;

static void release(stream *self) {
    if (atomic_fetch_sub(&self->users, 1) == 1) {
        close(self->socket);
        pthread_mutex_destroy(&self->write_lock);
        free(self);
    }
}

static uint64_t get_number(const uint8_t *from, int bytes) {
    uint64_t number = 0;
    for (int i = 0; i < bytes; i++) {
        number = number << 8 | from[i];
    }
    return number;
}

static void put_number(uint8_t *into, int bytes, uint64_t number) {
    for (int i = bytes - 1; i >= 0; i--, number >>= 8) {
        into[i] = (uint8_t)number;
    }
}

static bool read_fully(int socket, void *into, size_t length) {
    for (size_t done = 0; done < length;) {
        ssize_t count = recv(socket, (uint8_t *)into + done, length - done, MSG_WAITALL);
        if (count == 0 || (count < 0 && errno != EINTR)) {
            return false;
        }
        done += count < 0 ? 0 : (size_t)count;
    }
    return true;
}

/* Sends both parts with one system call if they fit, so that the client wakes once. */
static bool write_fully(int socket, struct iovec parts[2]) {
    while (parts[0].iov_len + parts[1].iov_len > 0) {
        ssize_t count = sendmsg(socket, &(struct msghdr){.msg_iov = parts, .msg_iovlen = 2}, MSG_NOSIGNAL);
        if (count < 0 && errno != EINTR) {
            return false;
        }
        size_t left = count < 0 ? 0 : (size_t)count;
        for (int i = 0; i < 2 && left > 0; i++) {
            size_t sent = left < parts[i].iov_len ? left : parts[i].iov_len;
            parts[i] = (struct iovec){(uint8_t *)parts[i].iov_base + sent, parts[i].iov_len - sent};
            left -= sent;
        }
    }
    return true;
}

/* Frees the message. After a failure the stream ends, so that the client waits for no lost message. */
static void write_frame(stream *self, uint64_t id, int32_t status, ibid_bytes message) {
    uint8_t header[HEADER_BYTES];
    put_number(header, LENGTH_BYTES, message.length);
    put_number(header + LENGTH_BYTES, ID_BYTES, id);
    header[LAST_BYTE] = (uint8_t)status;
    pthread_mutex_lock(&self->write_lock);
    if (!write_fully(self->socket, (struct iovec[]){{header, sizeof header}, {message.data, message.length}})) {
        shutdown(self->socket, SHUT_RDWR);
    }
    pthread_mutex_unlock(&self->write_lock);
    ibid_free(message.data);
}

static void on_message(void *context, uint64_t id, int32_t status, uint8_t *data, size_t length) {
    if (status == IBID_CLOSED) {
        release(context);
    } else {
        write_frame(context, id, status, (ibid_bytes){data, length});
    }
}

static void start_call(stream *self, uint64_t id, const char *method, const void *request, size_t length) {
    ibid_bytes answer;
    int32_t status = ibid_send(self->queue, id, method, request, length, &answer);
    if (status == IBID_REPLY || status == IBID_ERROR) {
        write_frame(self, id, status, answer);
    }
}

/* Reads past the body of a frame that cannot be held, and fails its call. Returns false at the end of the stream. */
static bool reject_frame(stream *self, uint64_t id, size_t length, ibid_problem problem) {
    uint8_t chunk[SKIP_BYTES];
    bool is_json = false;
    for (size_t done = 0; done < length; done += sizeof chunk) {
        if (!read_fully(self->socket, chunk, length - done < sizeof chunk ? length - done : sizeof chunk)) {
            return false;
        }
        is_json = done == 0 ? ibid_is_json(chunk, length) : is_json;
    }
    ibid_bytes answer;
    ibid_fail(problem, is_json, &answer);
    write_frame(self, id, IBID_ERROR, answer);
    return true;
}

/* Returns false at the end of the stream. */
static bool serve_frame(stream *self) {
    uint8_t header[HEADER_BYTES];
    char method[UCHAR_MAX + 1] = {0};
    if (!read_fully(self->socket, header, sizeof header) || !read_fully(self->socket, method, header[LAST_BYTE])) {
        return false;
    }
    size_t length = get_number(header, LENGTH_BYTES);
    uint64_t id = get_number(header + LENGTH_BYTES, ID_BYTES);
    if (length > ibid_request_bytes_max()) {
        return reject_frame(self, id, length, IBID_REQUEST_TOO_LONG);
    }
    void *request = malloc(length + 1);
    if (request == NULL) {
        return reject_frame(self, id, length, NO_MEMORY);
    }
    bool is_whole = read_fully(self->socket, request, length);
    if (is_whole && header[LAST_BYTE] == 0) {
        ibid_cancel(self->queue, id);
    } else if (is_whole) {
        start_call(self, id, method, request, length);
    }
    free(request);
    return is_whole;
}

static void *serve_frames(void *argument) {
    stream *self = argument;
    while (serve_frame(self)) {
    }
    ibid_queue_close(self->queue);
    release(self);
    return NULL;
}

static bool open_socket_pair(int sockets[2]) {
#ifdef SOCK_CLOEXEC
    return socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, sockets) == 0;
#else
    return socketpair(AF_UNIX, SOCK_STREAM, 0, sockets) == 0 && fcntl(sockets[0], F_SETFD, FD_CLOEXEC) == 0 &&
           fcntl(sockets[1], F_SETFD, FD_CLOEXEC) == 0;
#endif
}

/* Returns NULL, or a problem. The caller must then close the queue, which ends a listener that has started. */
static const ibid_problem *serve(ibid_queue queue, int *client_socket) {
    int sockets[2];
    stream *self = malloc(sizeof *self);
    if (self == NULL) {
        return &NO_MEMORY;
    }
    if (!open_socket_pair(sockets)) {
        const ibid_problem *problem = errno == EMFILE || errno == ENFILE ? &NO_DESCRIPTOR : &NO_MEMORY;
        free(self);
        return problem;
    }
    *self = (stream){queue, sockets[0], PTHREAD_MUTEX_INITIALIZER, 2};
    if (ibid_listen(queue, on_message, self) != IBID_REPLY) {
        atomic_store(&self->users, 1);
    } else if (ibid_start_thread(NULL, serve_frames, self)) {
        *client_socket = sockets[1];
        return NULL;
    }
    release(self);
    close(sockets[1]);
    return &NO_THREAD;
}

int32_t ibid_stream_open(int *socket, ibid_bytes *error) {
    if (socket == NULL) {
        return ibid_fail((ibid_problem){"validation/invalid", "The pointer to the socket is NULL"}, true, error);
    }
    *socket = -1;
    ibid_queue queue = 0;
    if (ibid_queue_open(&queue, error) != IBID_REPLY) {
        return IBID_ERROR;
    }
    int cancel_state = ibid_defer_cancellation();
    const ibid_problem *problem = serve(queue, socket);
    ibid_restore_cancellation(cancel_state);
    if (problem != NULL) {
        ibid_queue_close(queue);
        return ibid_fail(*problem, true, error);
    }
    return IBID_REPLY;
}
