/* Tests ibid.h as a guest in a process. HeaderTest runs each case as a process of its own, in an empty folder. */
#define _GNU_SOURCE
#include <pthread.h>
#include <semaphore.h>
#include <setjmp.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#ifdef _WIN32
#include <windows.h>
#define setenv(name, value, replaces) _putenv_s(name, value)
#else
#include <sys/mman.h>
#include <sys/wait.h>
#include <ucontext.h>
#endif

#include "cases.h"

static char *repeat(char *end, const char *text, int count) {
    for (int i = 0; i < count; i++) {
        end = strcpy(end, text) + strlen(text);
    }
    return end;
}

/* Returns before + count × open + middle + count × close + after, which the caller frees. */
static char *nested(const char *before, const char *open, int count, const char *middle, const char *close,
                    const char *after) {
    char *text = malloc(strlen(before) + count * (strlen(open) + strlen(close)) + strlen(middle) + strlen(after) + 1);
    CHECK(text != NULL);
    char *end = repeat(repeat(text, before, 1), open, count);
    repeat(repeat(repeat(end, middle, 1), close, count), after, 1);
    return text;
}

/* ---- bad input */

static void stale_handles_are_errors(ibid_queue stale) {
    uint64_t id = 1;
    EXPECT(ibid_call(stale, "store.execute", COUNT, strlen(COUNT), &answer), IBID_ERROR, "\"code\":\"store/closed\"");
    EXPECT(ibid_call(stale, "store.execute", NULL, 0, &answer), IBID_ERROR, "\242\144code\154store/closed\147message");
    EXPECT(ibid_send(stale, 1, "store.execute", "{}", 2, &answer), IBID_ERROR, "store/closed");
    EXPECT(ibid_watch(stale, 1, "store.observe", "{}", 2, &answer), IBID_ERROR, "store/closed");
    CHECK(ibid_send(stale, 1, "store.execute", "{}", 2, NULL) == IBID_CLOSED);
    EXPECT(ibid_next(stale, -1, &id, &answer), IBID_CLOSED, "");
    CHECK(id == 0);
    ibid_cancel(stale, 1);
    ibid_queue_close(stale);
}

static void bad_input(void) {
    stale_handles_are_errors(1);
    EXPECT(ibid_queue_open(NULL, &answer), IBID_ERROR, "validation/invalid");
    open_database();
    stale_handles_are_errors(0);
    stale_handles_are_errors(UINT64_MAX);

    EXPECT(ibid_call(queue, NULL, "{}", 2, &answer), IBID_ERROR, "NULL");
    EXPECT(ibid_call(queue, "store.execute", NULL, 2, &answer), IBID_ERROR, "NULL");
    EXPECT(ibid_call(queue, "store.execute", "{}", SIZE_MAX, &answer), IBID_ERROR, "longer than");
    EXPECT(ibid_call(queue, "store.execute", "{}", (size_t)1 << 31, &answer), IBID_ERROR, "longer than");
    EXPECT(call("\xff\xc0 store", "{}"), IBID_ERROR, "?? store");
    EXPECT(execute(QUERY("SELECT '\xff' FROM cars")), IBID_ERROR, "validation/invalid");
    EXPECT(execute("\xbb\x7f\xff\xff\xff\xff\xff\xff\xff"), IBID_ERROR, "validation/invalid");
    char *deep = nested("{\"args\": ", "[", 100000, "", "]", "}");
    EXPECT(execute(deep), IBID_ERROR, "deeper than 256");
    EXPECT(call(deep, "{}"), IBID_ERROR, "sdk/unsupported");
    free(deep);

    CHECK(ibid_listen(queue, NULL, NULL) == IBID_ERROR);
    CHECK(ibid_post_next(queue, NULL, 1) == IBID_ERROR);
#ifdef _WIN32
    EXPECT(ibid_stream_open(&(int){0}, &answer), IBID_ERROR, "sdk/unsupported");
#else
    EXPECT(ibid_stream_open(NULL, &answer), IBID_ERROR, "validation/invalid");
#endif
    CHECK(ibid_call(queue, "store.execute", INSERT, strlen(INSERT), NULL) == IBID_REPLY);
    CHECK(ibid_next(queue, 1, NULL, NULL) == IBID_PENDING);
    CHECK(send_request(0, "store.execute", COUNT) == IBID_ERROR);
    CHECK(send_request(1, "store.execute", COUNT) == IBID_PENDING);
    CHECK(ibid_next(queue, -1, NULL, NULL) == IBID_REPLY);
    ibid_free(NULL);
    EXPECT(execute(COUNT), IBID_REPLY, "{\"rows\":[{\"n\":1}]}");
    const char *by_id = QUERY("SELECT * FROM cars WHERE _id = 1");
    EXPECT(execute(by_id), IBID_REPLY, "{\"rows\":[]}");
    EXPECT(ibid_send(queue, 1, "store.execute", by_id, strlen(by_id), &answer), IBID_REPLY, "{\"rows\":[]}");
    EXPECT(execute(QUERY("SELECT * FROM cars WHERE _id = :id")), IBID_ERROR, "query/parameter");
    close_database();
    stale_handles_are_errors(queue);
}

/* ---- threads */

enum { THREADS = 8, ROUNDS = 3, WRITES = 10, CANCELLED_THREADS = 32, CANCELLED_ROUNDS = 30 };

static sem_t all_seen, listener_ended;

static void observe_count(void *context, uint64_t id, int32_t status, uint8_t *data, size_t length) {
    CHECK(context == &all_seen);
    if (status == IBID_EVENT) {
        CHECK(id == 7 && strlen((const char *)data) == length);
        if (strstr((const char *)data, "\"n\":240") != NULL) {
            sem_post(&all_seen);
        }
        CHECK(call("store.next", "{\"observer\": 7}") != IBID_PENDING);
        ibid_free(answer.data);
    } else if (status == IBID_CLOSED) {
        sem_post(&listener_ended);
    }
    ibid_free(data);
}

static pthread_key_t last_words;

/* Runs after the library's own destructor has detached the thread, since its key is the younger one. */
static void call_while_ending(void *) { EXPECT(execute(COUNT), IBID_REPLY, "rows"); }

static void *write_and_read(void *unused) {
    pthread_setspecific(last_words, &last_words);
    for (int i = 0; i < WRITES; i++) {
        EXPECT(execute(INSERT), IBID_REPLY, "commit");
        EXPECT(execute(COUNT), IBID_REPLY, "rows");
    }
    return unused;
}

static ibid_queue idle_queue;

static void *wait_while_cancelled(void *unused) {
    pthread_cancel(pthread_self());
    CHECK(ibid_next(idle_queue, 20, NULL, NULL) == IBID_PENDING);
    return unused;
}

/* Threads that end together wait for each other while they are detached, and no cancellation may act there. */
static void end_cancelled_threads(void) {
    pthread_t waiters[CANCELLED_THREADS];
    for (int i = 0; i < CANCELLED_THREADS; i++) {
        waiters[i] = start(wait_while_cancelled, 1 << 20);
    }
    for (int i = 0; i < CANCELLED_THREADS; i++) {
        void *result = NULL;
        CHECK(pthread_join(waiters[i], &result) == 0 && result == NULL);
    }
}

static sem_t post_began;
static atomic_bool has_post_ended;

static bool post_slowly(int64_t port, void *message) {
    CHECK(port == 1 && message != NULL && sem_post(&post_began) == 0);
    nanosleep(&(struct timespec){.tv_nsec = 300L * 1000 * 1000}, NULL);
    has_post_ended = true;
    return true;
}

/* Dart's VM may shut down as soon as the queue is closed. */
static void close_during_a_post(void) {
    CHECK(sem_init(&post_began, 0, 0) == 0 && ibid_post_next(idle_queue, post_slowly, 1) == IBID_PENDING);
    CHECK(ibid_send(idle_queue, 1, "store.execute", COUNT, strlen(COUNT), NULL) == IBID_PENDING);
    CHECK(sem_wait(&post_began) == 0);
    ibid_queue_close(idle_queue);
    CHECK(has_post_ended);
}

static void threads(void) {
    open_database();
    CHECK(sem_init(&all_seen, 0, 0) == 0 && sem_init(&listener_ended, 0, 0) == 0);
    CHECK(pthread_key_create(&last_words, call_while_ending) == 0);
    CHECK(ibid_listen(queue, observe_count, &all_seen) == IBID_REPLY);
    EXPECT(ibid_watch(queue, 7, "store.observe", COUNT, strlen(COUNT), &answer), IBID_PENDING, "");
    for (int round = 0; round < ROUNDS; round++) {
        pthread_t writers[THREADS];
        for (int i = 0; i < THREADS; i++) {
            writers[i] = start(write_and_read, 1 << 20);
        }
        for (int i = 0; i < THREADS; i++) {
            pthread_join(writers[i], NULL);
        }
    }
    CHECK(sem_wait(&all_seen) == 0);
    CHECK(ibid_queue_open(&idle_queue, NULL) == IBID_REPLY);
    for (int round = 0; round < CANCELLED_ROUNDS; round++) {
        end_cancelled_threads();
    }
    close_during_a_post();
    close_database();
    CHECK(sem_wait(&listener_ended) == 0);
}

/* ---- stacks */

static void run_deepest_statements(void) {
    char *expression = nested("{\"query\": \"SELECT ", "abs(", 60, "-7", ")", " AS n FROM system:dual\"}");
    char *deepest = nested("{\"query\": \"SELECT ", "abs(", 250, "-7", ")", " AS n FROM system:dual\"}");
    char *document = nested("{\"query\": \"INSERT INTO cars DOCUMENTS (:car)\", \"args\": {\"car\": ", "{\"a\":", 60,
                            "7", "}", "}}");
    EXPECT(execute(expression), IBID_REPLY, "{\"n\":7}");
    EXPECT(execute(deepest), IBID_REPLY, "{\"n\":7}");
    EXPECT(execute(document), IBID_REPLY, "commit");
    CHECK(send_request(1, "store.execute", QUERY("SELECT * FROM cars")) == IBID_PENDING);
    EXPECT(ibid_next(queue, -1, NULL, &answer), IBID_REPLY, "{\"a\":7}");
    free(expression);
    free(deepest);
    free(document);
}

static void *run_on_thread(void *unused) {
    if (queue == 0) {
        open_database();
    }
    run_deepest_statements();
    return unused;
}

#ifdef _WIN32

static void WINAPI run_on_fiber(void *caller) {
    run_deepest_statements();
    SwitchToFiber(caller);
}

static void run_on_coroutine(void) {
    void *fiber = CreateFiber(4 << 20, run_on_fiber, ConvertThreadToFiber(NULL));
    SwitchToFiber(fiber);
    DeleteFiber(fiber);
    CHECK(ConvertFiberToThread());
}

#else

static void run_on_coroutine(void) {
    static char stack[64 << 10];
    ucontext_t caller;
    ucontext_t coroutine;
    /* cppcheck-suppress getcontextCalled */
    CHECK(getcontext(&coroutine) == 0);
    coroutine.uc_stack = (stack_t){.ss_sp = stack, .ss_size = sizeof stack};
    coroutine.uc_link = &caller;
    /* cppcheck-suppress makecontextCalled */
    makecontext(&coroutine, run_deepest_statements, 0);
    /* cppcheck-suppress swapcontextCalled */
    CHECK(swapcontext(&caller, &coroutine) == 0);
}

#endif

static void small_stacks(void) {
#ifdef __aarch64__
    const size_t kibibytes[] = {128, 500, 540}; /* glibc allows no smaller stack */
#else
    const size_t kibibytes[] = {32, 128, 500, 540};
#endif
    for (size_t i = 0; i < sizeof kibibytes / sizeof *kibibytes; i++) {
        pthread_join(start(run_on_thread, kibibytes[i] << 10), NULL);
    }
    run_on_coroutine();
    close_database();
}

/* ---- the state of the process */

static void folder_in_utf8(void) {
    CHECK(setenv("LC_ALL", "C", 1) == 0);
    EXPECT(ibid_queue_open(&queue, &answer), IBID_REPLY, "");
    int32_t status =
        call("database.open", "{\"callsVersion\": 1, \"databaseID\": \"shop\", \"directory\": \"Küche 🍳\"}");
#ifdef _WIN32
    EXPECT(status, IBID_REPLY, "\\Küche 🍳");
    CHECK(_waccess(L"Küche 🍳", F_OK) == 0);
#else
    EXPECT(status, IBID_REPLY, "/Küche 🍳");
    CHECK(access("Küche 🍳", F_OK) == 0);
#endif
    close_database();
}

#ifndef _WIN32

static volatile sig_atomic_t signals_handled;
static sigjmp_buf after_fault;

static void count_signal(int) { signals_handled++; }

static void recover(int number) { siglongjmp(after_fault, number); }

static void signals(void) {
    const int numbers[] = {SIGINT, SIGTERM, SIGHUP, SIGQUIT, SIGUSR1, SIGALRM, SIGCHLD};
    const int count = sizeof numbers / sizeof *numbers;
    sigset_t blocked;
    CHECK(sigemptyset(&blocked) == 0 && pthread_sigmask(SIG_SETMASK, &blocked, NULL) == 0);
    for (int i = 0; i < count; i++) {
        sigaction(numbers[i], &(struct sigaction){.sa_handler = count_signal}, NULL);
    }
    sigaction(SIGSEGV, &(struct sigaction){.sa_handler = recover}, NULL);
    open_database();
    CHECK(send_request(1, "store.execute", INSERT) == IBID_PENDING);
    EXPECT(ibid_next(queue, -1, NULL, &answer), IBID_REPLY, "commit");

    signals_handled = 0;
    for (int i = 0; i < count; i++) {
        check(raise(numbers[i]) == 0 && signals_handled == i + 1, strsignal(numbers[i]), __LINE__);
    }
    volatile char *forbidden = mmap(NULL, 1, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    if (sigsetjmp(after_fault, 1) == 0) {
        *forbidden = 1;
        CHECK(false);
    }
    EXPECT(execute(COUNT), IBID_REPLY, "{\"n\":1}");
    close_database();
}

static void await_success(pid_t child) {
    int status = 0;
    CHECK(child > 0 && waitpid(child, &status, 0) == child && WIFEXITED(status) && WEXITSTATUS(status) == 0);
}

static void fork_and_exit(void) {
    pid_t before = fork();
    if (before == 0) {
        open_database();
        CHECK(send_request(1, "store.observe", COUNT) == IBID_PENDING);
        EXPECT(execute(INSERT), IBID_REPLY, "commit");
        exit(0);
    }
    await_success(before);

    open_database();
    pid_t after = fork();
    if (after == 0) {
        EXPECT(execute(COUNT), IBID_ERROR, "fork()");
        stale_handles_are_errors(queue);
        EXPECT(ibid_queue_open(&queue, &answer), IBID_ERROR, "fork()");
        _exit(0);
    }
    await_success(after);
    EXPECT(execute(COUNT), IBID_REPLY, "{\"n\":1}");
}

#endif

/* ---- the heap */

/* Returns a second queue of the open database, whose number follows that of the first queue. */
static ibid_queue attached_queue(void) {
    ibid_queue other = 0;
    const char *request = "{\"database\": 2}";
    CHECK(ibid_queue_open(&other, NULL) == IBID_REPLY);
    EXPECT(ibid_call(other, "database.attach", request, strlen(request), &answer), IBID_REPLY, "ditto-shop");
    return other;
}

static int32_t await_message(ibid_queue from) { return ibid_next(from, 60000, NULL, &answer); }

static void stays_writable(void) {
    CHECK(send_request(1, "store.execute", INSERT) == IBID_PENDING);
    EXPECT(await_message(queue), IBID_REPLY, "commit");
    EXPECT(execute(INSERT), IBID_REPLY, "commit");
}

static void large_statements(void) {
    for (int i = 0; i < 100; i++) {
        EXPECT(execute(QUERY("INSERT INTO texts DOCUMENTS ({'text': repeat('x', 200000)})")), IBID_REPLY, "commit");
    }
    const char *reads[] = {QUERY("SELECT * FROM texts"), QUERY("SELECT * FROM texts LIMIT 50")};
    for (int i = 0; i < 2; i++) {
        EXPECT(execute(reads[i]), IBID_ERROR, "query/evaluation");
        CHECK(send_request(1, "store.execute", reads[i]) == IBID_PENDING);
        EXPECT(await_message(queue), IBID_ERROR, "ibid_set_heap_limit");
    }
    EXPECT(execute(QUERY("SELECT * FROM texts LIMIT 25")), IBID_REPLY, "xxx");

    char *insert = nested("{\"query\": \"INSERT INTO cars DOCUMENTS (:car)\", \"args\": {\"car\": {\"a\": [", "{},",
                          1000000, "{}", "", "]}}}");
    EXPECT(execute(insert), IBID_ERROR, "validation/invalid");
    free(insert);
    stays_writable();
}

static void *insert_or_be_rejected(void *request) {
    int32_t status = execute(request);
    EXPECT(status, status == IBID_REPLY ? IBID_REPLY : IBID_ERROR, status == IBID_REPLY ? "commit" : "fewer large");
    return NULL;
}

static void parallel_large_writes(void) {
    enum { WRITERS = 16 };
    pthread_t writers[WRITERS];
    char *insert = nested("{\"query\": \"INSERT INTO cars DOCUMENTS ({})\", \"args\": {\"unused\": \"", "x", 2000000,
                          "", "", "\"}}");
    for (int i = 0; i < WRITERS; i++) {
        CHECK(pthread_create(&writers[i], NULL, insert_or_be_rejected, insert) == 0);
    }
    for (int i = 0; i < WRITERS; i++) {
        CHECK(pthread_join(writers[i], NULL) == 0);
    }
    EXPECT(execute(insert), IBID_REPLY, "commit");
    free(insert);
}

static void many_watches(void) {
    ibid_queue hog = attached_queue();
    const char *small = QUERY("SELECT * FROM absent WHERE n = 1");
    uint64_t id = 0;
    int32_t status = IBID_PENDING;
    while (status == IBID_PENDING && id < 2000) {
        status = ibid_watch(hog, ++id, "store.observe", small, strlen(small), &answer);
    }
    EXPECT(status, IBID_ERROR, "Cancel some");
    CHECK(id > 1000);
    stays_writable();
    ibid_queue_close(hog);

    /* Each observer keeps its last result, also after the app has taken that. */
    hog = attached_queue();
    const char *large = QUERY("SELECT * FROM texts LIMIT 5");
    for (id = 1; id <= 100; id++) {
        EXPECT(ibid_watch(hog, id, "store.observe", large, strlen(large), &answer), IBID_PENDING, "");
        status = await_message(hog);
        if (status != IBID_EVENT) {
            break;
        }
        EXPECT(status, IBID_EVENT, "xxx");
    }
    EXPECT(status, IBID_ERROR, "observe fewer rows");
    CHECK(id > 2 && id < 8);
    stays_writable();
    ibid_queue_close(hog);
}

static void unread_messages(void) {
    enum { HOGS = 40 };
    ibid_queue hogs[HOGS];
    const char *read = QUERY("SELECT * FROM texts LIMIT 5");
    for (int i = 0; i < HOGS; i++) {
        hogs[i] = attached_queue();
        CHECK(ibid_send(hogs[i], 1, "store.execute", read, strlen(read), NULL) == IBID_PENDING);
        /* This write waits for the read. */
        EXPECT(ibid_call(hogs[i], "store.execute", INSERT, strlen(INSERT), &answer), IBID_REPLY, "commit");
    }
    stays_writable();
    EXPECT(await_message(hogs[0]), IBID_REPLY, "xxx");
    EXPECT(await_message(hogs[HOGS - 1]), IBID_ERROR, "The queue is full");
    for (int i = 0; i < HOGS; i++) {
        ibid_queue_close(hogs[i]);
    }
}

static void leaked_handles(void) {
    ibid_queue hog = attached_queue();
    const char *begin = "{\"isReadOnly\": true}";
    for (int i = 0; ibid_call(hog, "transaction.begin", begin, strlen(begin), NULL) == IBID_REPLY; i++) {
        CHECK(i < 10000);
    }
    EXPECT(ibid_call(hog, "transaction.begin", begin, strlen(begin), &answer), IBID_ERROR, "transactions are open");

    /* The handle of a completed fetch outlives its watch. */
    const char *create = "{\"handle\": 0, \"bytes\": {\"$binary\": \"\"}}";
    ibid_bytes token;
    CHECK(ibid_call(hog, "attachments.create", create, strlen(create), &token) == IBID_REPLY);
    int32_t status = IBID_PENDING;
    for (int id = 1; status == IBID_PENDING && id < 10000; id++) {
        char fetch[256];
        int length = snprintf(fetch, sizeof fetch, "{\"handle\": %d, \"token\": %s}", id, (const char *)token.data);
        status = ibid_watch(hog, (uint64_t)id, "attachments.fetch", fetch, (size_t)length, &answer);
        for (bool is_complete = status != IBID_PENDING; !is_complete;) {
            int32_t kind = await_message(hog);
            is_complete = kind == IBID_EVENT && strstr((const char *)answer.data, "Completed") != NULL;
            EXPECT(kind, IBID_EVENT, "type");
        }
        ibid_cancel(hog, (uint64_t)id);
    }
    EXPECT(status, IBID_ERROR, "attachments are open");
    ibid_free(token.data);
    stays_writable();
    ibid_queue_close(hog);
}

/* No limit foresees that these 3 MB become 18 MB of JSON. The bytes are a string of control characters in CBOR. */
static void overfill_heap(void) {
    char *growing = nested("{\"cbor\": {\"$binary\": \"egAtxsEB", "AQEB", 1000000, "", "", "\"}}");
    EXPECT(call("json.write", growing), IBID_ERROR, "The heap of Ibid is full");
    free(growing);
}

static void full_heap(void) {
    CHECK(setenv("IBID_HEAP_MB", "much", 1) == 0);
    EXPECT(ibid_queue_open(&queue, &answer), IBID_ERROR, "IBID_HEAP_MB");
    EXPECT(ibid_set_heap_limit((32 << 20) - 1, &answer), IBID_ERROR, "32 MiB");
    EXPECT(ibid_set_heap_limit(32 << 20, &answer), IBID_REPLY, "");
    open_database();
    EXPECT(ibid_set_heap_limit(32 << 20, &answer), IBID_REPLY, "");
    EXPECT(ibid_set_heap_limit(64 << 20, &answer), IBID_ERROR, "has started");

    large_statements();
    parallel_large_writes();
    many_watches();
    unread_messages();
    leaked_handles();
    overfill_heap();
    EXPECT(execute(INSERT), IBID_REPLY, "commit");
    close_database();
}

static atomic_bool is_overfilling = true;

static void *insert_while_overfilling(void *unused) {
    while (is_overfilling) {
        EXPECT(execute(QUERY("INSERT INTO cars DOCUMENTS ({'text': repeat('x', 2000)})")), IBID_REPLY, "commit");
    }
    return unused;
}

static void writes_beside_a_full_heap(void) {
    EXPECT(ibid_set_heap_limit(32 << 20, &answer), IBID_REPLY, "");
    open_database();
    pthread_t writer = start(insert_while_overfilling, 1 << 20);
    for (int i = 0; i < 50; i++) {
        overfill_heap();
    }
    is_overfilling = false;
    CHECK(pthread_join(writer, NULL) == 0);
    stays_writable();
    close_database();
}

/* ---- running the cases */

/* Runs when a JVM loads this file as a library, after it has loaded libibid.so. Returns JNI_VERSION_1_6. */
int JNI_OnLoad(void *vm, void *reserved);
int JNI_OnLoad(void *vm, void *reserved) {
    CHECK(vm != NULL && reserved == NULL);
    EXPECT(ibid_set_heap_limit(64 << 20, &answer), IBID_ERROR, "has started");
    threads();
    return 0x00010006;
}

int main(int count, char **arguments) {
    const test_case cases[] = {
#ifndef _WIN32
        CASE(signals),        CASE(fork_and_exit),
#endif
        CASE(bad_input),      CASE(threads),       CASE(small_stacks),
        CASE(folder_in_utf8), CASE(full_heap),     CASE(writes_beside_a_full_heap)};
    CHECK(count == 2);
    return run_case(cases, sizeof cases / sizeof *cases, arguments[1]);
}
