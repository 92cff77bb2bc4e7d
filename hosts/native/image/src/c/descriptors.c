/* The functions with which the JDK and the runtime create file descriptors. The JDK does not set close-on-exec, because
 * it closes all descriptors in its own child processes. Other programs rely on that flag, so their children would keep
 * the library's files open, and its ports busy. opendir and setmntent set the flag themselves. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/inotify.h>
#include <sys/socket.h>
#include <unistd.h>

#include "guest.h"
#include "image.h"

/* The app may close a standard descriptor at any time. */
#define CREATE(call) (ibid_reserve_standard_descriptors(), call)

static int open_at(int folder, const char *path, int flags, va_list arguments) {
    mode_t mode = (flags & O_CREAT) != 0 || (flags & O_TMPFILE) == O_TMPFILE ? va_arg(arguments, mode_t) : 0;
    return CREATE(random_is_device(path) ? random_open(flags) : openat(folder, path, flags | O_CLOEXEC, mode));
}

int runtime_open64(const char *path, int flags, ...) {
    va_list arguments;
    va_start(arguments, flags);
    int descriptor = open_at(AT_FDCWD, path, flags, arguments);
    va_end(arguments);
    return descriptor;
}

/* A JDK that is compiled with _FORTIFY_SOURCE, as Debian's is, calls this where it passes no mode. */
int runtime___open64_2(const char *path, int flags) { return runtime_open64(path, flags, 0); }

int runtime_openat(int folder, const char *path, int flags, ...) {
    va_list arguments;
    va_start(arguments, flags);
    int descriptor = open_at(folder, path, flags, arguments);
    va_end(arguments);
    return descriptor;
}

/* The JDK looks openat up by its name. */
void *runtime_dlsym(void *library, const char *name) {
    return strcmp(name, "openat") == 0 || strcmp(name, "openat64") == 0 ? (void *)runtime_openat : dlsym(library, name);
}

FILE *runtime_fopen64(const char *path, const char *mode) {
    char closing_mode[16];
    snprintf(closing_mode, sizeof closing_mode, "%se", mode);
    return CREATE(fopen64(path, closing_mode));
}

int runtime_socket(int domain, int type, int protocol) { return CREATE(socket(domain, type | SOCK_CLOEXEC, protocol)); }

int runtime_socketpair(int domain, int type, int protocol, int sockets[2]) {
    return CREATE(socketpair(domain, type | SOCK_CLOEXEC, protocol, sockets));
}

int runtime_accept4(int listener, struct sockaddr *address, socklen_t *length, int flags) {
    return CREATE(accept4(listener, address, length, flags | SOCK_CLOEXEC));
}

int runtime_accept(int listener, struct sockaddr *address, socklen_t *length) {
    return runtime_accept4(listener, address, length, 0);
}

int runtime_pipe(int ends[2]) { return CREATE(pipe2(ends, O_CLOEXEC)); }

int runtime_eventfd(unsigned int count, int flags) { return CREATE(eventfd(count, flags | EFD_CLOEXEC)); }

int runtime_epoll_create1(int flags) { return CREATE(epoll_create1(flags | EPOLL_CLOEXEC)); }

int runtime_inotify_init(void) { return CREATE(inotify_init1(IN_CLOEXEC)); }

int runtime_dup(int descriptor) { return fcntl(descriptor, F_DUPFD_CLOEXEC, STDERR_FILENO + 1); }

int runtime_dup2(int descriptor, int target) { return dup3(descriptor, target, O_CLOEXEC); }
