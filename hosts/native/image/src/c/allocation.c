/* The malloc of the runtime and the JDK. The runtime keeps the addresses in its own heap, where
 * LeakSanitizer does not look. So an app under that sanitizer would be told of leaks that are none. */
#include <stdlib.h>

__attribute__((weak, visibility("default"))) void __lsan_ignore_object(void *memory);

static void *ignored_by_sanitizer(void *memory) {
    if (memory != NULL && __lsan_ignore_object != NULL) {
        __lsan_ignore_object(memory);
    }
    return memory;
}

void *runtime_malloc(size_t bytes) { return ignored_by_sanitizer(malloc(bytes)); }

void *runtime_calloc(size_t count, size_t bytes) { return ignored_by_sanitizer(calloc(count, bytes)); }

void *runtime_realloc(void *memory, size_t bytes) { return ignored_by_sanitizer(realloc(memory, bytes)); }
