/* Implements guest.h for Windows, which has no signals, no fork and no cancellation of threads. */
#include <windows.h>

#include "errors.h"
#include "guest.h"

/* Windows commits all of it, so it is less than on other systems. */
#define STACK_BYTES ((size_t)2 << 20)

NTSYSAPI BOOLEAN NTAPI RtlDllShutdownInProgress(void);

bool ibid_start_thread(pthread_t *thread, void *(*work)(void *), void *argument) {
    pthread_t detached;
    pthread_attr_t attributes;
    pthread_attr_init(&attributes);
    pthread_attr_setstacksize(&attributes, STACK_BYTES);
    pthread_attr_setdetachstate(&attributes, thread == NULL ? PTHREAD_CREATE_DETACHED : PTHREAD_CREATE_JOINABLE);
    int error = pthread_create(thread == NULL ? &detached : thread, &attributes, work, argument);
    pthread_attr_destroy(&attributes);
    return error == 0;
}

void ibid_admit_jvm_signal(void) {}

void ibid_reserve_standard_descriptors(void) {}

ibid_mask_changes ibid_prepare_signal_mask(void) { return (ibid_mask_changes){false, false}; }

void ibid_restore_signal_mask(ibid_mask_changes) {}

int ibid_defer_cancellation(void) { return 0; }

void ibid_restore_cancellation(int) {}

bool ibid_on_fork(void (*)(void)) { return true; }

/* A thread's destructors run under a lock of the whole process: the loader's or, on Wine, that of the fiber-local
 * slots. Detaching there can deadlock with a thread that starts. So none is armed, and each call detaches itself. */
bool ibid_set_thread_destructor(void (*)(void)) { return true; }

bool ibid_arm_thread_destructor(void) { return false; }

bool ibid_is_process_ending(void) { return RtlDllShutdownInProgress(); }

/* Windows would report the stack of the current fiber, but HotSpot remembers one stack for each thread. */
ibid_stack_bounds ibid_stack_of_thread(void) {
    ibid_stack_bounds stack = {0, 0};
    if (!IsThreadAFiber()) {
        GetCurrentThreadStackLimits(&stack.low, &stack.high);
    }
    return stack;
}

/* A socket of Windows is no file descriptor, so an event loop such as Node's could not adopt it. */
int32_t ibid_stream_open(int *socket, ibid_bytes *error) {
    if (socket != NULL) {
        *socket = -1;
    }
    return ibid_fail((ibid_problem){"sdk/unsupported", "Windows has no ibid_stream_open; use ibid_listen or ibid_next"},
                     true, error);
}
