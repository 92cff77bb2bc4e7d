/* How the library takes threads and file descriptors from a process that belongs to the app. guest.c implements
 * this for POSIX, and linked/src/guest_windows.c for Windows. */
#ifndef IBID_GUEST_H
#define IBID_GUEST_H

#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>

/* A JVM sends this signal to end a blocked read, whereas the image sends no signal. */
#ifdef __linux__
#define IBID_JVM_SIGNAL (SIGRTMAX - 2)
#else
#define IBID_JVM_SIGNAL SIGIO
#endif

/* As pthread_create, for a thread that blocks every asynchronous signal from its first instruction on. */
int ibid_create_thread(pthread_t *thread, const pthread_attr_t *attributes, void *(*work)(void *), void *argument);

/* Starts such a thread, with a stack that suffices for Java. It is detached if `thread` is NULL. */
bool ibid_start_thread(pthread_t *thread, void *(*work)(void *), void *argument);

/* Later threads leave IBID_JVM_SIGNAL unblocked. */
void ibid_admit_jvm_signal(void);

/* Puts a placeholder on each of the descriptors 0 to 2 that is closed. Otherwise a file of a database would get that
 * number, and what the process prints would end up in it. */
void ibid_reserve_standard_descriptors(void);

typedef struct {
    bool has_blocked_sigpipe;
    bool has_unblocked_jvm_signal;
} ibid_mask_changes;

/* Gives this thread the mask that the threads which a JVM starts from it must inherit. It blocks SIGPIPE, so a write to
 * a broken connection neither ends the process nor reaches a handler of the app. It unblocks IBID_JVM_SIGNAL if that is
 * admitted, because closing a socket could otherwise not wake the thread that waits on it. */
ibid_mask_changes ibid_prepare_signal_mask(void);
void ibid_restore_signal_mask(ibid_mask_changes changes);

/* The first function returns the state for the second. */
int ibid_defer_cancellation(void);
void ibid_restore_cancellation(int state);

bool ibid_on_fork(void (*in_child)(void));

/* Sets the function that a thread runs when it ends, if that thread has armed it. Both return false on a failure. */
bool ibid_set_thread_destructor(void (*destructor)(void));
bool ibid_arm_thread_destructor(void);

/* Whether the system has killed the other threads, as Windows does before it runs the destructors of libraries. */
bool ibid_is_process_ending(void);

typedef struct {
    uintptr_t low, high;
} ibid_stack_bounds;

/* Returns empty bounds if they are unknown. */
ibid_stack_bounds ibid_stack_of_thread(void);

#endif
