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

bool ibid_block_sigpipe(void) { return false; }

void ibid_unblock_sigpipe(void) {}

int ibid_defer_cancellation(void) { return 0; }

void ibid_restore_cancellation(int state) { (void)state; }

bool ibid_on_fork(void (*in_child)(void)) {
    (void)in_child;
    return true;
}

/* The callback of a fiber-local slot runs outside the loader's lock, for which a thread of HotSpot may wait. */
static DWORD armed_slot;

/* This slot is set once the callback has run. The app's own destructors come later, and may still call the library. */
static DWORD ended_slot;

static void (*thread_destructor)(void);

static void WINAPI on_thread_end(void *armed_thread) {
    if ((uintptr_t)armed_thread == GetCurrentThreadId() && !ibid_is_process_ending()) {
        TlsSetValue(ended_slot, armed_thread);
        thread_destructor();
    }
}

bool ibid_set_thread_destructor(void (*destructor)(void)) {
    thread_destructor = destructor;
    armed_slot = FlsAlloc(on_thread_end);
    ended_slot = TlsAlloc();
    return armed_slot != FLS_OUT_OF_INDEXES && ended_slot != TLS_OUT_OF_INDEXES;
}

bool ibid_arm_thread_destructor(void) {
    return TlsGetValue(ended_slot) == NULL && FlsSetValue(armed_slot, (void *)(uintptr_t)GetCurrentThreadId());
}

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
