/* Annotations for an app that runs under ThreadSanitizer, which cannot see how Java synchronizes. Without the sanitizer
 * its functions are NULL. A suppression of the library's races would also hide those in the app's listeners. */
#ifndef IBID_SANITIZER_H
#define IBID_SANITIZER_H

#include <stddef.h>

#ifdef __ELF__

#define SANITIZER_FUNCTION __attribute__((weak, visibility("default"))) void

SANITIZER_FUNCTION AnnotateIgnoreWritesBegin(const char *file, int line);
SANITIZER_FUNCTION AnnotateIgnoreWritesEnd(const char *file, int line);
SANITIZER_FUNCTION __tsan_release(void *address);
SANITIZER_FUNCTION __tsan_acquire(void *address);

/* Between these two, the sanitizer ignores all accesses of the calling thread, including its reads. */
static inline void sanitizer_enter_java(void) {
    if (AnnotateIgnoreWritesBegin != NULL) {
        AnnotateIgnoreWritesBegin(__FILE__, __LINE__);
    }
}

static inline void sanitizer_leave_java(void) {
    if (AnnotateIgnoreWritesEnd != NULL) {
        AnnotateIgnoreWritesEnd(__FILE__, __LINE__);
    }
}

/* What a thread has done before a release happens before what another does after a later acquire of that address. */
static inline void sanitizer_release(void *address) {
    if (__tsan_release != NULL) {
        __tsan_release(address);
    }
}

static inline void sanitizer_acquire(void *address) {
    if (__tsan_acquire != NULL) {
        __tsan_acquire(address);
    }
}

#else

/* Other linkers reject a weak function that no library defines. */
static inline void sanitizer_enter_java(void) {}
static inline void sanitizer_leave_java(void) {}
static inline void sanitizer_release(void *) {}
static inline void sanitizer_acquire(void *) {}

#endif

#endif
