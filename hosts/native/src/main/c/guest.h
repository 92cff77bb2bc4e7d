/* How the library takes threads and file descriptors from a process that belongs to the app. */
#ifndef IBID_GUEST_H
#define IBID_GUEST_H

#include <pthread.h>
#include <stdbool.h>

/* As pthread_create, for a thread that blocks every asynchronous signal from its first instruction on. */
int ibid_create_thread(pthread_t *thread, const pthread_attr_t *attributes, void *(*work)(void *), void *argument);

/* Starts such a thread, with a stack that suffices for Java. It is detached if `thread` is NULL. */
bool ibid_start_thread(pthread_t *thread, void *(*work)(void *), void *argument);

/* Later threads leave SIGRTMAX-2 unblocked. A JVM sends it to end a blocked read, whereas the image sends no signal. */
void ibid_admit_jvm_signal(void);

/* Puts a placeholder on each of the descriptors 0 to 2 that is closed. Otherwise a file of a database would get that
 * number, and what the process prints would end up in it. */
void ibid_reserve_standard_descriptors(void);

#endif
