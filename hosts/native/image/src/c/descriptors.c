/* The functions with which the JDK creates file descriptors, to which StaticJdk redirects it. The JDK does not set
 * close-on-exec, because it closes all descriptors in its own child processes. Node, Go and Rust rely on that flag, so
 * their children would keep the library's files open, and its ports busy. */
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdarg.h>
#include <sys/eventfd.h>
#include <sys/socket.h>

int runtime_open64(const char *path, int flags, ...) {
    mode_t mode = 0;
    if ((flags & O_CREAT) != 0 || (flags & O_TMPFILE) == O_TMPFILE) {
        va_list arguments;
        va_start(arguments, flags);
        mode = va_arg(arguments, mode_t);
        va_end(arguments);
    }
    return open64(path, flags | O_CLOEXEC, mode);
}

int runtime_socket(int domain, int type, int protocol) { return socket(domain, type | SOCK_CLOEXEC, protocol); }

int runtime_socketpair(int domain, int type, int protocol, int sockets[2]) {
    return socketpair(domain, type | SOCK_CLOEXEC, protocol, sockets);
}

int runtime_accept(int listener, struct sockaddr *address, socklen_t *length) {
    return accept4(listener, address, length, SOCK_CLOEXEC);
}

int runtime_eventfd(unsigned int count, int flags) { return eventfd(count, flags | EFD_CLOEXEC); }

int runtime_dup(int descriptor) { return fcntl(descriptor, F_DUPFD_CLOEXEC, 0); }
