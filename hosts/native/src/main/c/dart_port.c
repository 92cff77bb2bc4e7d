/* Implements ibid_post_next. A few threads wait in ibid_next for the isolates of Dart, which must not block. A post to
 * the port of a dead isolate merely fails, whereas a call of its callback would abort the process. */
#define _GNU_SOURCE
#include <errno.h>
#include <pthread.h>
#include <stdlib.h>
#include <time.h>

#include "dart_port.h"
#include "guest.h"
#include "ibid.h"

/* A thread without work ends after this time. */
enum { IDLE_SECONDS = 10 };

/* The parts of Dart_CObject that a message needs, as in version 2 of Dart's native API. */
enum { DART_INT64 = 3, DART_ARRAY = 6, DART_TYPED_DATA = 7, DART_UINT8 = 2 };

typedef struct dart_object {
    // cppcheck-suppress unusedStructMember ; only Dart reads it
    int type;
    union {
        int64_t integer;
        struct {
            intptr_t length;
            struct dart_object **items;
        } array;
        struct {
            int type;
            intptr_t length;
            const uint8_t *data;
        } bytes;
        // cppcheck-suppress unusedStructMember ; it gives the union the size that it has in Dart
        void *largest_variant[5];
    } as;
} dart_object;

typedef struct job {
    ibid_queue queue;
    /* NULL once the queue is closed. */
    ibid_dart_post post;
    int64_t port;
    struct job *next;
} job;

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t has_job = PTHREAD_COND_INITIALIZER;

/* Guarded by `lock`. Each job has a thread that is about to take it, and the spare threads wait besides those. */
static job *jobs;
static int spare_threads;

/* Held during a post. The VM may shut down as soon as its queues are closed, and a post would then crash. */
static pthread_mutex_t post_lock = PTHREAD_MUTEX_INITIALIZER;

/* Guarded by `post_lock`. The jobs that threads have taken. */
static job *running_jobs;

void ibid_end_posts(ibid_queue closed) {
    pthread_mutex_lock(&post_lock);
    for (job *work = running_jobs; work != NULL; work = work->next) {
        if (work->queue == closed) {
            work->post = NULL;
        }
    }
    pthread_mutex_unlock(&post_lock);
}

/* Returns false if the port is closed. Requires `post_lock`. */
static bool post_message(const job *work, uint64_t id, int32_t status, ibid_bytes message) {
    dart_object parts[] = {{.type = DART_INT64}, {.type = DART_INT64}, {.type = DART_TYPED_DATA}};
    parts[0].as.integer = (int64_t)id;
    parts[1].as.integer = status;
    parts[2].as.bytes.type = DART_UINT8;
    parts[2].as.bytes.length = (intptr_t)message.length;
    parts[2].as.bytes.data = message.data;
    dart_object *items[] = {&parts[0], &parts[1], &parts[2]};
    dart_object list = {.type = DART_ARRAY};
    list.as.array.length = sizeof items / sizeof *items;
    list.as.array.items = items;
    return work->post(work->port, &list);
}

/* Requires `post_lock`. */
static void remove_running_job(const job *work) {
    job **link = &running_jobs;
    while (*link != work) {
        link = &(*link)->next;
    }
    *link = work->next;
}

static void run_job(job *work) {
    pthread_mutex_lock(&post_lock);
    work->next = running_jobs;
    running_jobs = work;
    pthread_mutex_unlock(&post_lock);

    uint64_t id = 0;
    ibid_bytes message;
    int32_t status = ibid_next(work->queue, -1, &id, &message);

    pthread_mutex_lock(&post_lock);
    remove_running_job(work);
    bool is_port_closed = status != IBID_CLOSED && work->post != NULL && !post_message(work, id, status, message);
    pthread_mutex_unlock(&post_lock);
    if (is_port_closed) {
        ibid_queue_close(work->queue);
    }
    ibid_free(message.data);
}

/* Returns NULL if the thread is no longer needed. Requires `lock`. */
static job *take_job(void) {
    struct timespec deadline;
    clock_gettime(CLOCK_REALTIME, &deadline);
    deadline.tv_sec += IDLE_SECONDS;
    while (jobs == NULL) {
        if (pthread_cond_timedwait(&has_job, &lock, &deadline) == ETIMEDOUT && jobs == NULL) {
            spare_threads--;
            return NULL;
        }
    }
    job *taken = jobs;
    jobs = taken->next;
    return taken;
}

static void *do_jobs(void *unused) {
    pthread_mutex_lock(&lock);
    for (job *work = take_job(); work != NULL; work = take_job()) {
        pthread_mutex_unlock(&lock);
        run_job(work);
        free(work);
        pthread_mutex_lock(&lock);
        spare_threads++;
    }
    pthread_mutex_unlock(&lock);
    return unused;
}

/* Requires `lock`. */
static bool reserve_thread(void) {
    if (spare_threads > 0) {
        spare_threads--;
        return true;
    }
    return ibid_start_thread(NULL, do_jobs, NULL);
}

int32_t ibid_post_next(ibid_queue queue, ibid_dart_post post, int64_t port) {
    job *work = post == NULL ? NULL : malloc(sizeof *work);
    if (work == NULL) {
        return IBID_ERROR;
    }
    pthread_mutex_lock(&lock);
    bool has_thread = reserve_thread();
    if (has_thread) {
        *work = (job){queue, post, port, jobs};
        jobs = work;
        pthread_cond_signal(&has_job);
    } else {
        free(work);
    }
    pthread_mutex_unlock(&lock);
    return has_thread ? IBID_PENDING : IBID_ERROR;
}
