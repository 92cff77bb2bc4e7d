/* The JDK reads /dev/random and /dev/urandom, which a chroot or a sandbox may lack. Here both are one descriptor that
 * stays open, and that is read with getrandom. */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <stdatomic.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/random.h>
#include <unistd.h>

#include "image.h"

enum { NONE = -2 };

static atomic_int device = NONE;

bool random_is_device(const char *path) {
    return strcmp(path, "/dev/random") == 0 || strcmp(path, "/dev/urandom") == 0;
}

int random_open(int flags) {
    if ((flags & O_ACCMODE) != O_RDONLY) {
        errno = EACCES; /* The JDK offers seeds to the kernel only where it may. */
        return -1;
    }
    if (device == NONE) {
        int expected = NONE;
        int created = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
        if (created < 0)
            return -1;
        if (!atomic_compare_exchange_strong(&device, &expected, created))
            close(created);
    }
    return device;
}

int runtime_access(const char *path, int mode) { return random_is_device(path) ? 0 : access(path, mode); }

ssize_t runtime_read(int descriptor, void *into, size_t length) {
    return descriptor == device ? getrandom(into, length, 0) : read(descriptor, into, length);
}

int runtime_close(int descriptor) { return descriptor == device ? 0 : close(descriptor); }
