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
        sigdelset(&blocked, SIGRTMAX - 2);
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

/* Reading or writing the placeholder fails as on a closed descriptor, and it needs no /dev/null. */
void ibid_reserve_standard_descriptors(void) {
    for (int descriptor = STDIN_FILENO; descriptor <= STDERR_FILENO; descriptor++) {
        int placeholder = fcntl(descriptor, F_GETFD) < 0 ? open("/", O_PATH | O_CLOEXEC) : -1;
        if (placeholder > STDERR_FILENO) {
            close(placeholder); /* Another thread has taken the number first. */
        }
    }
}
