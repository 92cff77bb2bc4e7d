/* The functions with which the JDK and the runtime would change what belongs to the app. */
#define _GNU_SOURCE
#include <errno.h>
#include <jni.h>
#include <signal.h>
#include <spawn.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include "guest.h"
#include "sanitizer.h"

typedef struct {
    void *(*work)(void *);
    void *argument;
} thread_task;

static void *run_unwatched(void *argument) {
    thread_task task = *(thread_task *)argument;
    free(argument);
    sanitizer_enter_java();
    void *result = task.work(task.argument);
    sanitizer_leave_java();
    return result;
}

int runtime_pthread_create(pthread_t *thread, const pthread_attr_t *attributes, void *(*work)(void *), void *argument) {
    thread_task *task = malloc(sizeof *task);
    if (task == NULL)
        return EAGAIN;
    *task = (thread_task){work, argument};
    int error = ibid_create_thread(thread, attributes, run_unwatched, task);
    if (error != 0)
        free(task);
    return error;
}

/* The JDK would reset the action for SIGCHLD, and handle SIGRTMAX-2. */
int runtime_sigaction(int number, const struct sigaction *, struct sigaction *before) {
    return sigaction(number, NULL, before);
}

jint Java_sun_nio_ch_IOUtil_fdVal(JNIEnv *env, jclass type, jobject descriptor);

/* The JDK calls this to close a socket on which a thread is blocked, and leaves the descriptor for that thread to
 * close. The shutdown wakes the thread without a signal, also from accept, connect and poll. */
void runtime_Java_sun_nio_ch_UnixDispatcher_preClose0(JNIEnv *env, jclass type, jobject descriptor) {
    shutdown(Java_sun_nio_ch_IOUtil_fdVal(env, type, descriptor), SHUT_RDWR);
}

/* The JDK would then send that thread SIGRTMAX-2. So it would for a regular file, where a signal interrupts nothing. */
int runtime_pthread_kill(pthread_t, int) { return 0; }

/* The runtime would raise the limit of open files, for the app's children too. */
int runtime_setrlimit(int, const struct rlimit *) { return 0; }

/* A child would run the app's fork handlers, and send it SIGCHLD. Starting one throws an IOException. */
pid_t runtime_fork(void) {
    errno = ENOSYS;
    return -1;
}

pid_t runtime_vfork(void) { return runtime_fork(); }

int runtime_posix_spawn(pid_t *, const char *, const posix_spawn_file_actions_t *, const posix_spawnattr_t *,
                        char *const[], char *const[]) {
    return errno = ENOSYS;
}
