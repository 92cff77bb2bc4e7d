/* Tests that the library leaves the process to the app. ProcessTest runs each case as a process of its own, in an empty
 * folder, with a free port as the second argument. */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <fenv.h>
#include <limits.h>
#include <locale.h>
#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <stdatomic.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <sys/wait.h>

#include "cases.h"

#define COUNT_OF(array) (sizeof(array) / sizeof *(array))
#define BIT(signal) (UINT64_C(1) << ((signal)-1))

/* The faults, the two signals that nobody can block, and the two of glibc. */
static const uint64_t NOT_ASYNCHRONOUS = BIT(SIGSEGV) | BIT(SIGBUS) | BIT(SIGFPE) | BIT(SIGILL) | BIT(SIGTRAP) |
                                         BIT(SIGSYS) | BIT(SIGKILL) | BIT(SIGSTOP) | BIT(32) | BIT(33);

static int port;

static uint64_t bits_of(const sigset_t *signals) {
    uint64_t bits = 0;
    for (int number = 1; number < NSIG; number++) {
        bits |= sigismember(signals, number) == 1 ? BIT(number) : 0;
    }
    return bits;
}

static uint64_t blocked_signals(void) {
    sigset_t blocked;
    CHECK(pthread_sigmask(SIG_BLOCK, NULL, &blocked) == 0);
    return bits_of(&blocked);
}

/* ---- watching threads start */

static atomic_int threads_born_open;

/* After this many further threads, each start fails. */
static atomic_int threads_left = INT_MAX;

/* Takes the place of glibc's function, also for the library. A thread is born with the mask of its creator. */
int pthread_create(pthread_t *thread, const pthread_attr_t *attributes, void *(*work)(void *), void *argument) {
    __typeof__(&pthread_create) create = (__typeof__(&pthread_create))dlsym(RTLD_NEXT, "pthread_create");
    threads_born_open += (blocked_signals() | NOT_ASYNCHRONOUS) != UINT64_MAX;
    return threads_left-- <= 0 ? EAGAIN : create(thread, attributes, work, argument);
}

/* ---- two databases that sync */

static void ignore(void *, uint64_t, int32_t, uint8_t *data, size_t) { ibid_free(data); }

static bool post_nowhere(int64_t target, void *message) { return target != 0 && message != NULL; }

static ibid_queue start_peer(const char *options, const char *transports) {
    EXPECT(ibid_queue_open(&queue, &answer), IBID_REPLY, "");
    EXPECT(call("database.open", options), IBID_REPLY, "peerKey");
    EXPECT(call("transports.set", transports), IBID_REPLY, "");
    const char *all = QUERY("SELECT * FROM cars");
    EXPECT(ibid_watch(queue, 1, "sync.subscribe", all, strlen(all), &answer), IBID_PENDING, "");
    EXPECT(call("sync.start", "{}"), IBID_REPLY, "");
    return queue;
}

static void await_car(void) {
    EXPECT(ibid_watch(queue, 2, "store.observe", COUNT, strlen(COUNT), &answer), IBID_PENDING, "");
    for (bool has_arrived = false; !has_arrived;) {
        int32_t status = ibid_next(queue, -1, NULL, &answer);
        has_arrived = status == IBID_EVENT && strstr((const char *)answer.data, "\"n\":0") == NULL;
        EXPECT(status, IBID_EVENT, "rows");
        EXPECT(call("store.next", "{\"observer\": 2}"), IBID_REPLY, "");
    }
}

/* Runs a function while two databases are connected, and each function of ibid.h that starts threads is in use. */
static void while_syncing(void (*run)(void)) {
    char text[256];
    (void)snprintf(text, sizeof text,
                   "{\"listen\": {\"tcp\": {\"enabled\": true, \"interfaceIp\": \"127.0.0.1\", \"port\": %d}}}", port);
    ibid_queue ann = start_peer("{\"callsVersion\": 1, \"databaseID\": \"shop\", \"directory\": \"ann\"}", text);
    CHECK(ibid_listen(ann, ignore, NULL) == IBID_REPLY && ibid_post_next(ann, post_nowhere, 1) == IBID_PENDING);
    EXPECT(execute(INSERT), IBID_REPLY, "commit");
    EXPECT(call("attachments.create", "{\"handle\": 1, \"bytes\": {\"$binary\": \"AP8=\"}}"), IBID_REPLY, "len");
    EXPECT(call("disk.usage", "{}"), IBID_REPLY, "sizeInBytes");
    int stream = -1;
    EXPECT(ibid_stream_open(&stream, &answer), IBID_REPLY, "");
    (void)snprintf(text, sizeof text, "{\"connect\": {\"tcpServers\": [\"127.0.0.1:%d\"]}}", port);
    start_peer("{\"callsVersion\": 1, \"databaseID\": \"shop\", \"directory\": \"bob\"}", text);
    await_car();
    run();
    close(stream);
    close_database();
    queue = ann;
    close_database();
}

static void do_nothing(void) {}

/* A thread that is still blocked in accept would keep the port. */
static void check_that_the_port_is_free(void) {
    struct sockaddr_in address = {AF_INET, htons((uint16_t)port), {htonl(INADDR_LOOPBACK)}, {0}};
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    CHECK(setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int)) == 0);
    CHECK(bind(listener, (struct sockaddr *)&address, sizeof address) == 0 && listen(listener, 1) == 0);
    close(listener);
}

/* ---- the whole state of the process, as lines of text */

static atomic_int signals_handled;

static void count_signal(int) { signals_handled++; }

/* These fields of a status file count what any library uses, or repeat what has a line of its own. */
static bool is_left_out(const char *line) {
    const char *fields[] = {"Vm", "Rss", "Threads", "FDSize", "SigQ", "SigCgt", "SigIgn", "voluntary", "nonvoluntary"};
    for (size_t i = 0; i < COUNT_OF(fields); i++) {
        if (strncmp(line, fields[i], strlen(fields[i])) == 0) {
            return true;
        }
    }
    return false;
}

static void describe_proc(FILE *out) {
    const char *files[] = {"status",        "limits", "personality", "oom_score_adj", "coredump_filter",
                           "timerslack_ns", "timers", "cgroup",      "cmdline",       "comm"};
    char line[PATH_MAX];
    for (size_t i = 0; i < COUNT_OF(files); i++) {
        (void)snprintf(line, sizeof line, "/proc/self/%s", files[i]);
        FILE *file = fopen(line, "re");
        while (file != NULL && fgets(line, sizeof line, file) != NULL) {
            if (!is_left_out(line)) {
                (void)fprintf(out, "%s: %.*s\n", files[i], (int)strcspn(line, "\n"), line);
            }
        }
        CHECK(file == NULL || fclose(file) == 0);
    }
    (void)fprintf(out, "cwd: %s\n", getcwd(line, sizeof line));
}

static void describe_signals(FILE *out) {
    for (int number = 1; number < NSIG; number++) {
        struct sigaction action;
        if (sigaction(number, NULL, &action) == 0) {
            (void)fprintf(out, "action of signal %d: %p %x %lx\n", number, (void *)action.sa_handler,
                          (unsigned)action.sa_flags, bits_of(&action.sa_mask));
        }
    }
    stack_t stack;
    CHECK(sigaltstack(NULL, &stack) == 0);
    (void)fprintf(out, "sigaltstack: %p %zu %d\n", stack.ss_sp, stack.ss_size, stack.ss_flags);
    (void)fprintf(out, "signals handled: %d\n", signals_handled);
    for (int kind = ITIMER_REAL; kind <= ITIMER_PROF; kind++) {
        struct itimerval timer;
        CHECK(getitimer(kind, &timer) == 0);
        (void)fprintf(out, "timer %d: %d\n", kind, timerisset(&timer.it_value));
    }
}

static void describe_threads(FILE *out) {
    (void)fprintf(out, "threads born with open signals: %d\n", threads_born_open);
    DIR *tasks = opendir("/proc/self/task");
    CHECK(tasks != NULL);
    /* cppcheck-suppress readdirCalled */
    for (const struct dirent *task = readdir(tasks); task != NULL; task = readdir(tasks)) {
        char text[4096];
        (void)snprintf(text, sizeof text, "/proc/self/task/%s/status", task->d_name);
        FILE *status = task->d_name[0] == '.' || strtol(task->d_name, NULL, 10) == getpid() ? NULL : fopen(text, "re");
        if (status != NULL) {
            text[fread(text, 1, sizeof text - 1, status)] = '\0';
            const char *mask = strstr(text, "SigBlk:");
            bool is_ending = mask == NULL || strstr(text, "Threads:\t0") != NULL;
            uint64_t open = is_ending ? 0 : ~(strtoull(mask + strlen("SigBlk:"), NULL, 16) | NOT_ASYNCHRONOUS);
            if (open != 0) {
                (void)fprintf(out, "thread %s: %lx in %.*s\n",
                              (open & BIT(SIGPIPE)) ? "takes SIGPIPE" : "takes signals", open, (int)strcspn(text, "\n"),
                              text);
            }
            (void)fclose(status);
        }
    }
    closedir(tasks);
}

/* The library may keep descriptors of its own, but none that a child inherits, and none in a closed database. */
static void describe_descriptors(FILE *out, bool is_database_open) {
    for (int descriptor = 0; descriptor < 1024; descriptor++) {
        char link[32];
        char target[PATH_MAX] = "";
        (void)snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor);
        int flags = fcntl(descriptor, F_GETFD);
        if (flags < 0 || readlink(link, target, sizeof target - 1) < 0) {
            continue;
        }
        if ((flags & FD_CLOEXEC) == 0) {
            (void)fprintf(out, "inheritable descriptor %d: %s %x\n", descriptor, target, fcntl(descriptor, F_GETFL));
        }
        if (!is_database_open && (strstr(target, "/ann/") != NULL || strstr(target, "/bob/") != NULL)) {
            (void)fprintf(out, "file of a closed database: %s\n", target);
        }
    }
}

static void describe_settings(FILE *out) {
    int parent_death_signal = 0;
    int is_subreaper = 0;
    int cancel_state = 0;
    CHECK(prctl(PR_GET_PDEATHSIG, &parent_death_signal) == 0 && prctl(PR_GET_CHILD_SUBREAPER, &is_subreaper) == 0);
    CHECK(pthread_setcancelstate(PTHREAD_CANCEL_ENABLE, &cancel_state) == 0);
    (void)fprintf(out, "prctl: %d %d %d %d %d\n", parent_death_signal, is_subreaper, prctl(PR_GET_DUMPABLE),
                  prctl(PR_GET_KEEPCAPS), prctl(PR_GET_SECUREBITS));
    (void)fprintf(out, "scheduling: %d %d %d\n", sched_getscheduler(0), getpriority(PRIO_PROCESS, 0), cancel_state);
    (void)fprintf(out, "has children: %d\n", waitid(P_ALL, 0, &(siginfo_t){0}, WEXITED | WNOHANG | WNOWAIT) == 0);
    (void)fprintf(out, "floating point: %x %x %x\n", fegetround(), fegetexcept(), fetestexcept(FE_ALL_EXCEPT));
    (void)fprintf(out, "locale: %s %p\n", setlocale(LC_ALL, NULL), (void *)uselocale((locale_t)0));
    for (char **variable = environ; *variable != NULL; variable++) {
        (void)fprintf(out, "variable: %s\n", *variable);
    }
}

/* Each line of the result also has a line break before it. */
static char *describe(bool is_database_open) {
    char *text = NULL;
    size_t length = 0;
    FILE *out = open_memstream(&text, &length);
    (void)fputc('\n', out);
    describe_proc(out);
    describe_signals(out);
    describe_threads(out);
    describe_descriptors(out, is_database_open);
    describe_settings(out);
    CHECK(fclose(out) == 0);
    return text;
}

static void print_lines_missing_in(const char *other, const char *text, const char *moment, char sign) {
    for (const char *line = text; line[1] != '\0'; line = strchr(line + 1, '\n')) {
        size_t length = strcspn(line + 1, "\n");
        if (memmem(other, strlen(other), line, length + 2) == NULL) {
            printf("%s %c %.*s\n", moment, sign, (int)length, line + 1);
        }
    }
}

static char *state_before;

static void print_changes(const char *moment, bool is_database_open) {
    char *state = describe(is_database_open);
    print_lines_missing_in(state, state_before, moment, '-');
    print_lines_missing_in(state_before, state, moment, '+');
    free(state);
}

static void print_changes_while_syncing(void) { print_changes("syncing", true); }

/* Leaves few defaults, so that a reset shows too. */
static void personalize(void) {
    static char signal_stack[1 << 16];
    sigset_t blocked;
    CHECK(sigemptyset(&blocked) == 0 && sigaddset(&blocked, SIGWINCH) == 0);
    CHECK(pthread_sigmask(SIG_SETMASK, &blocked, NULL) == 0);
    for (int number = 1; number < NSIG; number++) {
        if ((BIT(number) & NOT_ASYNCHRONOUS) == 0 && number != SIGPIPE && number != SIGTERM && number != SIGABRT) {
            CHECK(sigaction(number, &(struct sigaction){.sa_handler = count_signal}, NULL) == 0);
        }
    }
    CHECK(sigaction(SIGPIPE, &(struct sigaction){.sa_handler = SIG_DFL}, NULL) == 0);
    CHECK(sigaltstack(&(stack_t){.ss_sp = signal_stack, .ss_size = sizeof signal_stack}, NULL) == 0);
    struct rlimit files;
    CHECK(getrlimit(RLIMIT_NOFILE, &files) == 0);
    CHECK(setrlimit(RLIMIT_NOFILE, &(struct rlimit){256, files.rlim_max}) == 0);
    umask(027);
    CHECK(setenv("LC_ALL", "C.UTF-8", 1) == 0 && feclearexcept(FE_ALL_EXCEPT) == 0);
}

/* Prints what has changed. */
static void whole_state(void) {
    personalize();
    state_before = describe(false);
    while_syncing(print_changes_while_syncing);
    check_that_the_port_is_free();
    print_changes("closed", false);
}

/* ---- single parts of that state */

static void await_sigterm(void) {
    sigset_t term;
    int number = 0;
    CHECK(sigemptyset(&term) == 0 && sigaddset(&term, SIGTERM) == 0 && pthread_sigmask(SIG_BLOCK, &term, NULL) == 0);
    CHECK(kill(getpid(), SIGTERM) == 0 && sigwait(&term, &number) == 0 && number == SIGTERM);
}

static void signal_blocked_late(void) { while_syncing(await_sigterm); }

static void compute(void) {
    const char *sums = QUERY("SELECT 0.3 AS a, 0.1 + 0.7 AS b, 1.0 / 3 AS c, 1e-308 / 4 > 0 AS d FROM system:dual");
    const char *result = "{\"a\":0.3,\"b\":0.7999999999999999,\"c\":0.3333333333333333,\"d\":true}";
    const char *traps = QUERY("SELECT 1e308 * 10 AS a, 1.5 % 0.0 AS b, sqrt(-1.0) AS c FROM system:dual");
    EXPECT(execute(sums), IBID_REPLY, result);
    EXPECT(execute(traps), IBID_REPLY, "rows");
    CHECK(send_request(1, "store.execute", sums) == IBID_PENDING);
    EXPECT(ibid_next(queue, -1, NULL, &answer), IBID_REPLY, result);
    CHECK(send_request(2, "store.execute", traps) == IBID_PENDING);
    EXPECT(ibid_next(queue, -1, NULL, &answer), IBID_REPLY, "rows");
}

#ifdef __aarch64__
/* Most Arm processors cannot trap. */
enum { TRAPS = 0, FLUSH_TO_ZERO = 1 << 24 };
#define GET_CONTROL __builtin_aarch64_get_fpcr
#define SET_CONTROL __builtin_aarch64_set_fpcr
#else
enum { TRAPS = FE_OVERFLOW | FE_INVALID | FE_DIVBYZERO, FLUSH_TO_ZERO = 0x8040 };
#define GET_CONTROL __builtin_ia32_stmxcsr
#define SET_CONTROL __builtin_ia32_ldmxcsr
#endif

static void floating_point(void) {
    CHECK(feclearexcept(FE_ALL_EXCEPT) == 0 && fesetround(FE_UPWARD) == 0 && feenableexcept(TRAPS) == 0);
    CHECK(feraiseexcept(FE_UNDERFLOW) == 0 && feclearexcept(FE_INEXACT) == 0); /* Arm raises both */
    unsigned control = GET_CONTROL() | FLUSH_TO_ZERO;
    SET_CONTROL(control);
    open_database();
    compute();
    CHECK(fegetround() == FE_UPWARD && fegetexcept() == TRAPS && fetestexcept(FE_ALL_EXCEPT) == FE_UNDERFLOW);
    CHECK(GET_CONTROL() == control);

    CHECK(fesetenv(FE_DFL_ENV) == 0);
    compute();
    CHECK(fetestexcept(FE_ALL_EXCEPT) == 0);
    close_database();
}

static void check_that_output_goes_nowhere(void) {
    for (int descriptor = 0; descriptor <= 2; descriptor++) {
        CHECK(write(descriptor, "text", 4) < 0 && errno == EBADF);
        CHECK((fcntl(descriptor, F_GETFL) & O_PATH) != 0 && fcntl(descriptor, F_GETFD) == FD_CLOEXEC);
    }
}

/* The messages of failed checks still reach the former stderr. */
static void close_standard_descriptors(void) {
    stderr = fdopen(dup(2), "w");
    CHECK(setvbuf(stderr, NULL, _IONBF, 0) == 0 && close(0) == 0 && close(1) == 0 && close(2) == 0);
}

static void closed_before_the_start(void) {
    close_standard_descriptors();
    while_syncing(check_that_output_goes_nowhere);
}

static void closed_after_the_start(void) {
    EXPECT(ibid_queue_open(&queue, &answer), IBID_REPLY, "");
    close_standard_descriptors();
    EXPECT(call("database.open", OPTIONS), IBID_REPLY, "ditto-shop");
    check_that_output_goes_nowhere();
    close_database();
}

/* ---- a process that has little */

static void limit(int resource, rlim_t soft) {
    struct rlimit limits;
    CHECK(getrlimit(resource, &limits) == 0 && setrlimit(resource, &(struct rlimit){soft, limits.rlim_max}) == 0);
}

static void *query_without_a_thread(void *unused) {
    threads_left = 0;
    EXPECT(execute(COUNT), IBID_ERROR, "a thread cannot start");
    threads_left = INT_MAX;
    EXPECT(execute(COUNT), IBID_REPLY, "rows");
    return unused;
}

static void lacks_of_the_c_layer(void) {
    int stream = 0;
    threads_left = 0;
    EXPECT(ibid_queue_open(&queue, &answer), IBID_ERROR, "a thread cannot start");
    threads_left = INT_MAX;
    open_database();
    CHECK(pthread_join(start(query_without_a_thread, 64 << 10), NULL) == 0);
    threads_left = 0;
    CHECK(ibid_listen(queue, ignore, NULL) == IBID_ERROR && ibid_post_next(queue, post_nowhere, 1) == IBID_ERROR);
    EXPECT(ibid_stream_open(&stream, &answer), IBID_ERROR, "no thread left");
    threads_left = INT_MAX;
    limit(RLIMIT_NOFILE, 3);
    EXPECT(ibid_stream_open(&stream, &answer), IBID_ERROR, "no file descriptor left");
    limit(RLIMIT_NOFILE, 256);
    EXPECT(ibid_stream_open(&stream, &answer), IBID_REPLY, "");
    close_database();
}

static void lacks_at_the_start(void) {
    limit(RLIMIT_NOFILE, 4);
    EXPECT(ibid_queue_open(&queue, &answer), IBID_ERROR, "too few file descriptors");
    limit(RLIMIT_NOFILE, 256);
    threads_left = 1;
    EXPECT(ibid_queue_open(&queue, &answer), IBID_ERROR, "no thread left");
    threads_left = INT_MAX;
    limit(RLIMIT_AS, (rlim_t)4 << 30);
    EXPECT(ibid_set_heap_limit(1 << 30, &answer), IBID_REPLY, "");
    EXPECT(ibid_queue_open(&queue, &answer), IBID_ERROR, "MiB of address space for a heap of 1024 MiB");
    EXPECT(ibid_set_heap_limit(128 << 20, &answer), IBID_REPLY, "");
    while_syncing(do_nothing);
}

static void use_the_heap(void) {
    for (int i = 0; i < 100; i++) {
        EXPECT(execute(QUERY("INSERT INTO texts DOCUMENTS ({'text': repeat('x', 200000)})")), IBID_REPLY, "commit");
    }
    for (int i = 0; i < 3; i++) {
        EXPECT(execute(QUERY("SELECT * FROM texts")), IBID_REPLY, "xxx");
    }
}

static void small_address_space(void) {
    limit(RLIMIT_AS, (rlim_t)4 << 30);
    EXPECT(ibid_set_heap_limit(128 << 20, &answer), IBID_REPLY, "");
    while_syncing(use_the_heap);
}

/* A limit that is just enough for the start is enough for the threads of sync too. */
static void least_address_space(void) {
    EXPECT(ibid_set_heap_limit(128 << 20, &answer), IBID_REPLY, "");
    rlim_t bytes = (rlim_t)1 << 30;
    do {
        limit(RLIMIT_AS, bytes += 32 << 20);
    } while (ibid_queue_open(&queue, NULL) != IBID_REPLY && bytes < (rlim_t)4 << 30);
    while_syncing(do_nothing);
}

/* The threads of Swift's Dispatch call so. The port stays bound unless a signal can wake the thread that accepts. */
static void all_signals_blocked(void) {
    sigset_t all;
    CHECK(sigfillset(&all) == 0 && sigdelset(&all, SIGSEGV) == 0 && pthread_sigmask(SIG_BLOCK, &all, NULL) == 0);
    while_syncing(do_nothing);
    check_that_the_port_is_free();
    CHECK(blocked_signals() & BIT(SIGRTMAX - 2));
}

/* The folder has no /dev, /proc or /etc. Returns 77 if the system allows no chroot. */
static void empty_root(void) {
    if (chroot(".") != 0 && (unshare(CLONE_NEWUSER) != 0 || chroot(".") != 0)) {
        exit(77);
    }
    CHECK(chdir("/") == 0 && unsetenv("HOSTNAME") == 0 && signal(SIGCHLD, count_signal) != SIG_ERR);
    while_syncing(do_nothing);
    CHECK(signals_handled == 0);
}

int main(int count, char **arguments) {
    const test_case cases[] = {CASE(whole_state),
                               CASE(signal_blocked_late),
                               CASE(all_signals_blocked),
                               CASE(floating_point),
                               CASE(closed_before_the_start),
                               CASE(closed_after_the_start),
                               CASE(lacks_of_the_c_layer),
                               CASE(lacks_at_the_start),
                               CASE(small_address_space),
                               CASE(least_address_space),
                               CASE(empty_root)};
    CHECK(count == 3);
    port = (int)strtol(arguments[2], NULL, 10);
    return run_case(cases, COUNT_OF(cases), arguments[1]);
}
