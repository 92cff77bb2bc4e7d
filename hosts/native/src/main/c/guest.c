#define _GNU_SOURCE
#include "guest.h"

#include <fcntl.h>
#include <signal.h>
#include <stdatomic.h>
#include <unistd.h>

#define STACK_BYTES ((size_t)8 << 20)

/* A thread causes these itself. If they were blocked, the kernel would end the process without the app's handler. */
static const int FAULTS[] = {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGTRAP, SIGSYS};

static atomic_bool is_jvm_signal_admitted;

void ibid_admit_jvm_signal(void) { is_jvm_signal_admitted = true; }

int ibid_create_thread(pthread_t *thread, const pthread_attr_t *attributes, void *(*work)(void *), void *argument) {
    sigset_t blocked;
    sigset_t before;
    sigfillset(&blocked);
    for (size_t i = 0; i < sizeof FAULTS / sizeof *FAULTS; i++) {
        sigdelset(&blocked, FAULTS[i]);
    }
    if (is_jvm_signal_admitted) {
        sigdelset(&blocked, IBID_JVM_SIGNAL);
    }
    pthread_sigmask(SIG_BLOCK, &blocked, &before);
    int error = pthread_create(thread, attributes, work, argument);
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    return error;
}

bool ibid_start_thread(pthread_t *thread, void *(*work)(void *), void *argument) {
    pthread_t detached;
    pthread_attr_t attributes;
    if (pthread_attr_init(&attributes) != 0) {
        return false;
    }
    bool has_started = pthread_attr_setstacksize(&attributes, STACK_BYTES) == 0 &&
                       (thread != NULL || pthread_attr_setdetachstate(&attributes, PTHREAD_CREATE_DETACHED) == 0) &&
                       ibid_create_thread(thread == NULL ? &detached : thread, &attributes, work, argument) == 0;
    pthread_attr_destroy(&attributes);
    return has_started;
}

/* Writing to the placeholder fails as on a closed descriptor. A container may lack /dev/null, whereas a sandbox of
 * Apple's may forbid reading the root folder. */
static int open_placeholder(void) {
#ifdef O_PATH
    return open("/", O_PATH | O_CLOEXEC);
#else
    return open("/dev/null", O_RDONLY | O_CLOEXEC);
#endif
}

void ibid_reserve_standard_descriptors(void) {
    for (int descriptor = STDIN_FILENO; descriptor <= STDERR_FILENO; descriptor++) {
        int placeholder = fcntl(descriptor, F_GETFD) < 0 ? open_placeholder() : -1;
        if (placeholder > STDERR_FILENO) {
            close(placeholder); /* Another thread has taken the number first. */
        }
    }
}

/* Returns the former mask. */
static sigset_t mask_signal(int how, int number) {
    sigset_t only;
    sigset_t before;
    sigemptyset(&only);
    sigaddset(&only, number);
    pthread_sigmask(how, &only, &before);
    return before;
}

ibid_mask_changes ibid_prepare_signal_mask(void) {
    sigset_t before = mask_signal(SIG_BLOCK, SIGPIPE);
    ibid_mask_changes changes = {sigismember(&before, SIGPIPE) == 0,
                                 is_jvm_signal_admitted && sigismember(&before, IBID_JVM_SIGNAL) == 1};
    if (changes.has_unblocked_jvm_signal) {
        mask_signal(SIG_UNBLOCK, IBID_JVM_SIGNAL);
    }
    return changes;
}

void ibid_restore_signal_mask(ibid_mask_changes changes) {
    if (changes.has_blocked_sigpipe) {
        mask_signal(SIG_UNBLOCK, SIGPIPE);
    }
    if (changes.has_unblocked_jvm_signal) {
        mask_signal(SIG_BLOCK, IBID_JVM_SIGNAL);
    }
}

int ibid_defer_cancellation(void) {
    int state = 0;
    pthread_setcancelstate(PTHREAD_CANCEL_DISABLE, &state);
    return state;
}

void ibid_restore_cancellation(int state) { pthread_setcancelstate(state, &state); }

bool ibid_on_fork(void (*in_child)(void)) { return pthread_atfork(NULL, NULL, in_child) == 0; }

static pthread_key_t destructor_key;
static void (*thread_destructor)(void);

static void on_thread_end(void *) { thread_destructor(); }

bool ibid_set_thread_destructor(void (*destructor)(void)) {
    thread_destructor = destructor;
    return pthread_key_create(&destructor_key, on_thread_end) == 0;
}

bool ibid_arm_thread_destructor(void) { return pthread_setspecific(destructor_key, &destructor_key) == 0; }

bool ibid_is_process_ending(void) { return false; }

#ifdef __APPLE__

ibid_stack_bounds ibid_stack_of_thread(void) {
    uintptr_t high = (uintptr_t)pthread_get_stackaddr_np(pthread_self());
    return (ibid_stack_bounds){high - pthread_get_stacksize_np(pthread_self()), high};
}

#else

ibid_stack_bounds ibid_stack_of_thread(void) {
    static _Thread_local ibid_stack_bounds stack;
    pthread_attr_t attributes;
    if (stack.high == 0 && pthread_getattr_np(pthread_self(), &attributes) == 0) {
        void *low = NULL;
        size_t size = 0;
        if (pthread_attr_getstack(&attributes, &low, &size) == 0) {
            stack = (ibid_stack_bounds){(uintptr_t)low, (uintptr_t)low + size};
        }
        pthread_attr_destroy(&attributes);
    }
    return stack;
}

#endif
