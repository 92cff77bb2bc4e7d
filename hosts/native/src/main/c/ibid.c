/* Implements ibid.h with the class io.ibid.bridge.Bridge. It uses only JNI, which a native image, HotSpot and Android's
 * runtime all have. Each rule about calls is in Java; this file keeps the process of the application safe. */
#define _GNU_SOURCE
#include "ibid.h"

#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "dart_port.h"
#include "errors.h"
#include "floating_point.h"
#include "guest.h"
#include "requests.h"
#include "runtime.h"
#include "sanitizer.h"

#define MIB ((uint64_t)1 << 20)
#define HEAP_BYTES_MIN (32 * MIB)
#define HEAP_BYTES_DEFAULT (512 * MIB)
#define HEAP_BYTES_MAX (32768 * MIB)

/* A thread with less free stack than this does not enter Java itself. */
#define FREE_STACK_BYTES_MIN (MIB / 2)

/* A longer name is cut, which is harmless because no call has such a name. */
enum { METHOD_BYTES_MAX = 80 };

/* A longer statement is seldom a read by id, so it is not decoded twice to find that out. */
enum { READ_BY_ID_BYTES_MAX = 256 };

/* A request up to this length never fails because of others. Java's Limits has the same number. */
enum { SMALL_REQUEST_BYTES = 64 << 10 };

/* The ordinals of Mode in Java. */
enum { MODE_CALL, MODE_SEND, MODE_SEND_UNANSWERED, MODE_WATCH };

/* Java appends the id, big-endian, and the status to each message. It has two further statuses; see Status. */
enum { ID_BYTES = 8, TRAILER_BYTES = 9, HEAP_FULL_CBOR = 5, HEAP_FULL_JSON = 6, NO_MESSAGE = -1 };

static const ibid_problem HEAP_FULL = {
    "store/backend",
    "The heap of Ibid is full, so the call has failed; a write may or may not be stored. Raise the limit with "
    "ibid_set_heap_limit or IBID_HEAP_MB. If writes keep failing, close the database and open it again"};
static const ibid_problem NO_THREAD = {
    "store/backend", "The call has not run, because a thread cannot start. The process is at its limit of threads "
                     "(ulimit -u), or has no memory or address space (ulimit -v) for a stack. Try again later"};
static const ibid_problem NOT_ATTACHED = {
    "store/backend", "The call has not run, because the process has no memory for another calling thread, or the heap "
                     "of Ibid is full. Try again later"};
static const ibid_problem QUEUE_CLOSED = {"store/closed", "The queue is closed"};
static const ibid_problem FORKED = {
    "store/closed", "Ibid does not survive fork(); fork before the first ibid_queue_open, or call exec in the child"};

/* ---- the runtime */

/* Written before `is_running` is set, and constant afterwards. */
static struct {
    JavaVM *vm;
    jclass bridge;
    jmethodID open_queue, close_queue, request, try_read, cancel, next;
    size_t request_bytes_max;
} java;

static atomic_bool is_running;
static atomic_bool is_forked;

static pthread_mutex_t start_lock = PTHREAD_MUTEX_INITIALIZER;

/* Guarded by `start_lock`. The limit is 0 until it is chosen. A runtime that has failed to start cannot try again. */
static uint64_t heap_bytes;
static const char *start_failure;
static bool is_fork_noticed;

static bool is_usable(void) { return is_running && !ibid_is_process_ending(); }

/* A cancellation that is still pending when the thread ends must not unwind the runtime, which may wait here. */
static void detach(void) {
    if (!is_forked) {
        int cancel_state = ibid_defer_cancellation();
        sanitizer_enter_java();
        (*java.vm)->DetachCurrentThread(java.vm);
        sanitizer_leave_java();
        ibid_restore_cancellation(cancel_state);
    }
}

static void mark_forked(void) {
    is_forked = true;
    is_running = false;
}

static bool clear_exception(JNIEnv *env) {
    if (!(*env)->ExceptionCheck(env)) {
        return false;
    }
    (*env)->ExceptionClear(env);
    return true;
}

static bool find_method(JNIEnv *env, const char *name, const char *signature, jmethodID *method) {
    *method = (*env)->GetStaticMethodID(env, java.bridge, name, signature);
    return *method != NULL;
}

/* Finds and starts the class Bridge. A failure may leave an exception pending. */
static bool connect_bridge(JavaVM *vm, JNIEnv *env, bool is_own_runtime) {
    jmethodID start = NULL;
    jclass bridge = (*env)->FindClass(env, "io/ibid/bridge/Bridge");
    java.vm = vm;
    java.bridge = bridge == NULL ? NULL : (*env)->NewGlobalRef(env, bridge);
    if (java.bridge == NULL || !find_method(env, "start", "(Z)I", &start) ||
        !find_method(env, "openQueue", "()J", &java.open_queue) ||
        !find_method(env, "closeQueue", "(J)V", &java.close_queue) ||
        !find_method(env, "request", "(IJJLjava/lang/String;[B)[B", &java.request) ||
        !find_method(env, "tryRead", "(IJJ[B)[B", &java.try_read) ||
        !find_method(env, "cancel", "(JJ)V", &java.cancel) || !find_method(env, "next", "(JI)[B", &java.next)) {
        return false;
    }
    jvalue argument = {.z = is_own_runtime};
    java.request_bytes_max = (size_t)(*env)->CallStaticIntMethodA(env, java.bridge, start, &argument);
    return !(*env)->ExceptionCheck(env) && ibid_set_thread_destructor(detach);
}

static bool run_on_new_thread(void *(*work)(void *), void *argument) {
    pthread_t thread;
    return ibid_start_thread(&thread, work, argument) && pthread_join(thread, NULL) == 0;
}

/* The argument receives the message of a lack, after which nothing has started. */
static void *create_runtime(void *argument) {
    const char **lack = argument;
    JavaVM *vm = NULL;
    JNIEnv *env = NULL;
    fesetenv(FE_DFL_ENV);
    *lack = ibid_check_resources(heap_bytes);
    if (*lack != NULL) {
        return NULL;
    }
    sanitizer_enter_java();
    start_failure = ibid_create_runtime(heap_bytes, &vm, &env);
    if (start_failure == NULL) {
        if (!connect_bridge(vm, env, true)) {
            (*env)->ExceptionDescribe(env);
            start_failure = "The runtime of Ibid has failed to start, and has written the cause to stderr";
        }
        (*vm)->DetachCurrentThread(vm);
    }
    sanitizer_leave_java();
    is_running = start_failure == NULL;
    return NULL;
}

/* Returns 0 if the variable is invalid. */
static uint64_t default_heap_bytes(void) {
    const char *text = getenv("IBID_HEAP_MB");
    if (text == NULL || *text == '\0') {
        return HEAP_BYTES_DEFAULT;
    }
    char *end = NULL;
    uint64_t mebibytes = strtoull(text, &end, 10);
    return *end == '\0' && mebibytes >= HEAP_BYTES_MIN / MIB && mebibytes <= HEAP_BYTES_MAX / MIB ? mebibytes * MIB : 0;
}

/* Requires `start_lock`. */
static int32_t start_runtime(ibid_bytes *error) {
    if (!is_running && start_failure == NULL) {
        heap_bytes = heap_bytes == 0 ? default_heap_bytes() : heap_bytes;
        if (heap_bytes == 0) {
            return ibid_fail((ibid_problem){"validation/invalid", "IBID_HEAP_MB must be a number from 32 to 32768"},
                             true, error);
        }
        const char *lack = NULL;
        is_fork_noticed = is_fork_noticed || ibid_on_fork(mark_forked);
        if (!is_fork_noticed || !run_on_new_thread(create_runtime, &lack)) {
            return ibid_fail(NO_THREAD, true, error);
        }
        if (lack != NULL) {
            return ibid_fail((ibid_problem){"store/backend", lack}, true, error);
        }
    }
    return is_running ? IBID_REPLY : ibid_fail((ibid_problem){"sdk/unsupported", start_failure}, true, error);
}

/* A running VM, such as Android's, has loaded this library. If it has the class Bridge, the library uses that VM. */
JNIEXPORT jint JNICALL JNI_OnLoad(JavaVM *vm, void *) {
    JNIEnv *env = NULL;
    pthread_mutex_lock(&start_lock);
    if (!is_running && (*vm)->GetEnv(vm, (void **)&env, JNI_VERSION_1_6) == JNI_OK) {
        heap_bytes = 0;
        is_running = connect_bridge(vm, env, false) && ibid_on_fork(mark_forked);
        clear_exception(env);
        if (is_running) {
            ibid_admit_jvm_signal();
        }
    }
    pthread_mutex_unlock(&start_lock);
    return JNI_VERSION_1_6;
}

/* ---- entering Java */

/* One call of a method of Bridge, with its outcome. */
typedef struct crossing {
    void (*perform)(JNIEnv *env, struct crossing *crossing);
    ibid_queue queue;
    uint64_t id;
    jint mode;
    jint timeout_ms;
    const char *method;
    const void *request;
    size_t length;
    bool is_json;
    ibid_bytes *answer;
    int32_t status;
} crossing;

/* Returns false also on a stack that is not the thread's own, such as that of a coroutine. */
static bool has_room_for_java(void) {
    ibid_stack_bounds stack = ibid_stack_of_thread();
    uintptr_t here = (uintptr_t)__builtin_frame_address(0);
    return here > stack.low + FREE_STACK_BYTES_MIN && here < stack.high;
}

static void fail(crossing *call, ibid_problem problem) {
    call->status = ibid_fail(problem, call->is_json, call->answer);
}

/* A crossing refers to a method's name, a request and a message. */
enum { LOCAL_REFERENCES_MAX = 3 };

static void perform_in_frame(JNIEnv *env, crossing *call) {
    /* An image reuses the slot of a deleted local reference only once its frame ends, and a thread stays attached. A
     * full heap may have no room for the frame, and must not keep a queue from closing. */
    bool has_frame = (*env)->PushLocalFrame(env, LOCAL_REFERENCES_MAX) == JNI_OK;
    if (!has_frame) {
        clear_exception(env);
    }
    call->perform(env, call);
    /* Bridge turns every exception into a message, unless the heap has no room for that. */
    if (clear_exception(env)) {
        fail(call, HEAP_FULL);
    }
    if (has_frame) {
        (*env)->PopLocalFrame(env, NULL);
    }
}

/* A thread that this function attaches is detached when it ends, or at once if that cannot be arranged. */
static void attach_and_perform(crossing *call) {
    JNIEnv *env = NULL;
    bool was_attached = (*java.vm)->GetEnv(java.vm, (void **)&env, JNI_VERSION_1_6) == JNI_OK;
    if (!was_attached && (*java.vm)->AttachCurrentThreadAsDaemon(java.vm, (void *)&env, NULL) != JNI_OK) {
        fail(call, NOT_ATTACHED);
        return;
    }
    perform_in_frame(env, call);
    if (!was_attached && !ibid_arm_thread_destructor()) {
        detach();
    }
}

static void *cross_here(void *call) {
    sanitizer_enter_java();
    attach_and_perform(call);
    sanitizer_leave_java();
    return NULL;
}

/* Requires a running runtime. A cancellation of the thread is deferred, because it cannot unwind Java's frames. */
static int32_t cross(crossing *call) {
    floating_point_state floating_point;
    sanitizer_release(&java);
    int cancel_state = ibid_defer_cancellation();
    enter_default_floating_point(&floating_point);
    if (has_room_for_java()) {
        cross_here(call);
    } else if (!run_on_new_thread(cross_here, call)) {
        fail(call, NO_THREAD);
    }
    restore_floating_point(&floating_point);
    ibid_restore_cancellation(cancel_state);
    return call->status;
}

/* As cross, for a method that may start threads. */
static int32_t cross_without_sigpipe(crossing *call) {
    ibid_mask_changes changes = ibid_prepare_signal_mask();
    cross(call);
    ibid_restore_signal_mask(changes);
    return call->status;
}

/* Copies a message of Java to the outcome, and releases it. */
static void receive(JNIEnv *env, jbyteArray message, crossing *call) {
    uint8_t trailer[TRAILER_BYTES];
    jsize length = (*env)->GetArrayLength(env, message) - TRAILER_BYTES;
    (*env)->GetByteArrayRegion(env, message, length, TRAILER_BYTES, (jbyte *)trailer);
    call->status = trailer[ID_BYTES];
    call->id = 0;
    for (int i = 0; i < ID_BYTES; i++) {
        call->id = call->id << 8 | trailer[i];
    }
    if (call->status == HEAP_FULL_CBOR || call->status == HEAP_FULL_JSON) {
        call->is_json = call->status == HEAP_FULL_JSON;
        fail(call, HEAP_FULL);
    } else if (length > 0 && call->answer != NULL) {
        uint8_t *data = malloc((size_t)length + 1);
        if (data == NULL) {
            (*env)->GetByteArrayRegion(env, message, 0, 1, (jbyte *)trailer);
            call->status = ibid_fail_without_memory(trailer[0] == '{', call->answer);
        } else {
            (*env)->GetByteArrayRegion(env, message, 0, length, (jbyte *)data);
            data[length] = 0;
            *call->answer = (ibid_bytes){data, (size_t)length};
        }
    }
    (*env)->DeleteLocalRef(env, message);
}

/* Replaces what is not printable ASCII, because JNI accepts no invalid UTF-8. */
static jstring method_name(JNIEnv *env, const char *method) {
    char name[METHOD_BYTES_MAX + 1];
    size_t length = 0;
    for (; length < METHOD_BYTES_MAX && method[length] != '\0'; length++) {
        name[length] = (char)(method[length] >= ' ' && method[length] <= '~' ? method[length] : '?');
    }
    name[length] = '\0';
    return (*env)->NewStringUTF(env, name);
}

static jbyteArray copy_request(JNIEnv *env, const crossing *call) {
    jbyteArray request = (*env)->NewByteArray(env, (jsize)call->length);
    if (request != NULL && call->length > 0) {
        (*env)->SetByteArrayRegion(env, request, 0, (jsize)call->length, call->request);
    }
    return request;
}

/* Calls a method of Bridge that returns a message or null. */
static void invoke(JNIEnv *env, jmethodID method, const jvalue *arguments, crossing *call) {
    jbyteArray message = (*env)->CallStaticObjectMethodA(env, java.bridge, method, arguments);
    call->status = NO_MESSAGE;
    if (!(*env)->ExceptionCheck(env) && message != NULL) {
        receive(env, message, call);
    }
}

static void perform_request(JNIEnv *env, crossing *call) {
    jstring method = method_name(env, call->method);
    jbyteArray request = method == NULL ? NULL : copy_request(env, call);
    if (request != NULL) {
        jvalue arguments[] = {
            {.i = call->mode}, {.j = (jlong)call->queue}, {.j = (jlong)call->id}, {.l = method}, {.l = request}};
        invoke(env, java.request, arguments, call);
    }
    (*env)->DeleteLocalRef(env, request);
    (*env)->DeleteLocalRef(env, method);
}

static void perform_try_read(JNIEnv *env, crossing *call) {
    jbyteArray request = copy_request(env, call);
    if (request != NULL) {
        jvalue arguments[] = {{.i = call->mode}, {.j = (jlong)call->queue}, {.j = (jlong)call->id}, {.l = request}};
        invoke(env, java.try_read, arguments, call);
        (*env)->DeleteLocalRef(env, request);
    }
}

static void perform_next(JNIEnv *env, crossing *call) {
    invoke(env, java.next, (jvalue[]){{.j = (jlong)call->queue}, {.i = call->timeout_ms}}, call);
}

static void perform_open_queue(JNIEnv *env, crossing *call) {
    call->queue = (ibid_queue)(*env)->CallStaticLongMethod(env, java.bridge, java.open_queue);
    call->status = IBID_REPLY;
}

static void perform_close_queue(JNIEnv *env, crossing *call) {
    (*env)->CallStaticVoidMethod(env, java.bridge, java.close_queue, (jlong)call->queue);
    call->status = IBID_REPLY;
}

static void perform_cancel(JNIEnv *env, crossing *call) {
    (*env)->CallStaticVoidMethod(env, java.bridge, java.cancel, (jlong)call->queue, (jlong)call->id);
    call->status = IBID_REPLY;
}

/* ---- the functions of ibid.h */

static void clear(ibid_bytes *answer) {
    if (answer != NULL) {
        *answer = (ibid_bytes){NULL, 0};
    }
}

int32_t ibid_set_heap_limit(uint64_t bytes, ibid_bytes *error) {
    clear(error);
    if (is_forked) {
        return ibid_fail(FORKED, true, error);
    }
    if (bytes < HEAP_BYTES_MIN || bytes > HEAP_BYTES_MAX) {
        return ibid_fail((ibid_problem){"validation/invalid", "The limit of the heap must be from 32 MiB to 32 GiB"},
                         true, error);
    }
    pthread_mutex_lock(&start_lock);
    if (!is_running) {
        heap_bytes = bytes;
    }
    bool is_in_force = heap_bytes == bytes;
    pthread_mutex_unlock(&start_lock);
    ibid_problem too_late = {"validation/invalid", "The limit of the heap cannot change once the runtime has started; "
                                                   "set it before the first database or queue is opened"};
    return is_in_force ? IBID_REPLY : ibid_fail(too_late, true, error);
}

int32_t ibid_queue_open(ibid_queue *queue, ibid_bytes *error) {
    clear(error);
    if (queue == NULL) {
        return ibid_fail((ibid_problem){"validation/invalid", "The pointer to the queue is NULL"}, true, error);
    }
    *queue = 0;
    if (ibid_is_process_ending()) {
        return ibid_fail((ibid_problem){"store/closed", "No queue can be opened while the process ends"}, true, error);
    }
    if (is_forked) {
        return ibid_fail(FORKED, true, error);
    }
    int cancel_state = ibid_defer_cancellation();
    ibid_reserve_standard_descriptors();
    pthread_mutex_lock(&start_lock);
    int32_t status = start_runtime(error);
    pthread_mutex_unlock(&start_lock);
    ibid_restore_cancellation(cancel_state);
    crossing call = {.perform = perform_open_queue, .is_json = true, .answer = error};
    if (status != IBID_REPLY || cross(&call) != IBID_REPLY) {
        return IBID_ERROR;
    }
    *queue = call.queue;
    return IBID_REPLY;
}

/* Gives the collector and the other calls time to free memory. */
static void back_off(void) {
    struct timespec pause = {.tv_nsec = 10L * 1000 * 1000};
    int cancel_state = ibid_defer_cancellation();
    nanosleep(&pause, NULL);
    ibid_restore_cancellation(cancel_state);
}

/* Repeats an idempotent method for up to a second while the heap is full, because its caller cannot see an error. */
static void insist(crossing *call) {
    for (int attempt = 0; attempt < 100 && is_usable() && cross_without_sigpipe(call) != IBID_REPLY; attempt++) {
        back_off();
    }
}

void ibid_queue_close(ibid_queue queue) {
    insist(&(crossing){.perform = perform_close_queue, .queue = queue});
    if (is_usable()) {
        ibid_end_posts(queue);
    }
}

void ibid_cancel(ibid_queue queue, uint64_t id) {
    insist(&(crossing){.perform = perform_cancel, .queue = queue, .id = id});
}

/* Bounds the large requests of all threads together, because they are in the heap before Java can reject them. */
static int32_t cross_with_large_request(crossing *call) {
    static atomic_size_t crossing_bytes;
    if (atomic_fetch_add(&crossing_bytes, call->length) + call->length > java.request_bytes_max) {
        fail(call, (ibid_problem){"query/evaluation",
                                  "The requests of the running calls are longer than a quarter of the heap. Make fewer "
                                  "large calls at once, or raise the heap with ibid_set_heap_limit or IBID_HEAP_MB"});
    } else {
        cross_without_sigpipe(call);
    }
    atomic_fetch_sub(&crossing_bytes, call->length);
    return call->status;
}

const ibid_problem IBID_REQUEST_TOO_LONG = {"validation/invalid",
                                            "The request is longer than a quarter of the heap or than 1 GiB; "
                                            "ibid_set_heap_limit or IBID_HEAP_MB raises the heap"};

size_t ibid_request_bytes_max(void) { return java.request_bytes_max; }

/* JSON begins with an ASCII character, and a CBOR map never does. */
bool ibid_is_json(const void *request, size_t length) {
    return request != NULL && length > 0 && *(const uint8_t *)request < 0x80;
}

static int32_t submit(jint mode, ibid_queue queue, uint64_t id, const char *method, const void *request, size_t length,
                      ibid_bytes *answer) {
    clear(answer);
    bool is_json = ibid_is_json(request, length);
    if (!is_usable()) {
        return mode == MODE_SEND_UNANSWERED ? IBID_CLOSED
                                            : ibid_fail(is_forked ? FORKED : QUEUE_CLOSED, is_json, answer);
    }
    if (method == NULL || (request == NULL && length > 0)) {
        return ibid_fail((ibid_problem){"validation/invalid", "The pointer to the method or to the request is NULL"},
                         is_json, answer);
    }
    if (length > java.request_bytes_max) {
        return ibid_fail(IBID_REQUEST_TOO_LONG, is_json, answer);
    }
    crossing call = {.perform = perform_try_read,
                     .queue = queue,
                     .id = id,
                     .mode = mode,
                     .method = method,
                     .request = request,
                     .length = length,
                     .is_json = is_json,
                     .answer = answer};
    /* A read by id starts no thread, so it can do without the two system calls that block SIGPIPE. */
    bool may_be_read = (mode == MODE_CALL || mode == MODE_SEND) && length <= READ_BY_ID_BYTES_MAX &&
                       strcmp(method, "store.execute") == 0;
    if (may_be_read && cross(&call) != NO_MESSAGE) {
        return call.status;
    }
    call.perform = perform_request;
    return length > SMALL_REQUEST_BYTES ? cross_with_large_request(&call) : cross_without_sigpipe(&call);
}

int32_t ibid_call(ibid_queue queue, const char *method, const void *request, size_t length, ibid_bytes *answer) {
    return submit(MODE_CALL, queue, 0, method, request, length, answer);
}

int32_t ibid_send(ibid_queue queue, uint64_t id, const char *method, const void *request, size_t length,
                  ibid_bytes *answer) {
    return submit(answer == NULL ? MODE_SEND_UNANSWERED : MODE_SEND, queue, id, method, request, length, answer);
}

int32_t ibid_watch(ibid_queue queue, uint64_t id, const char *method, const void *request, size_t length,
                   ibid_bytes *error) {
    return submit(MODE_WATCH, queue, id, method, request, length, error);
}

int32_t ibid_next(ibid_queue queue, int32_t timeout_ms, uint64_t *id, ibid_bytes *message) {
    for (;;) {
        ibid_bytes taken = {NULL, 0};
        crossing call = {.perform = perform_next, .queue = queue, .timeout_ms = timeout_ms, .answer = &taken};
        int32_t status = is_usable() ? cross(&call) : IBID_CLOSED;
        /* An error without an id is one of this function. No message was taken, so it is like a timeout. */
        if (status == IBID_ERROR && call.id == 0) {
            ibid_free(taken.data);
            clear(&taken);
            status = IBID_PENDING;
            back_off();
        }
        if (status != IBID_PENDING || timeout_ms >= 0) {
            sanitizer_acquire(&java);
            if (id != NULL) {
                *id = call.id;
            }
            if (message != NULL) {
                *message = taken;
            } else {
                ibid_free(taken.data);
            }
            return status;
        }
    }
}

typedef struct {
    ibid_queue queue;
    ibid_listener listener;
    void *context;
} subscriber;

static void *pass_messages(void *argument) {
    subscriber target = *(subscriber *)argument;
    free(argument);
    int32_t status = IBID_PENDING;
    while (status != IBID_CLOSED) {
        uint64_t id = 0;
        ibid_bytes message;
        status = ibid_next(target.queue, -1, &id, &message);
        target.listener(target.context, id, status, message.data, message.length);
    }
    return NULL;
}

int32_t ibid_listen(ibid_queue queue, ibid_listener listener, void *context) {
    subscriber *target = listener == NULL ? NULL : malloc(sizeof *target);
    if (target == NULL) {
        return IBID_ERROR;
    }
    *target = (subscriber){queue, listener, context};
    if (!ibid_start_thread(NULL, pass_messages, target)) {
        free(target);
        return IBID_ERROR;
    }
    return IBID_REPLY;
}
