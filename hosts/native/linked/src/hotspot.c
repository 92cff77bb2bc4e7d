/* Starts the HotSpot of the folder ibid-runtime, which lies beside the library and holds Ibid's classes and options.
 * The tests use their own JDK instead: they define IBID_JDK as its folder, and IBID_JVM_OPTIONS as a file of options.
 */
#define _GNU_SOURCE
#include "hotspot.h"

#include <inttypes.h>
#include <setjmp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "runtime.h"
#include "runtime_options.h"

#ifdef _WIN32
/* Windows' own longjmp would unwind HotSpot's frames. */
#undef setjmp
#define setjmp(buffer) __builtin_setjmp((void **)(buffer))
#define longjmp(buffer, value) __builtin_longjmp((void **)(buffer), value)
#endif

const char HOTSPOT_SECOND_JVM[] = "Ibid cannot start its runtime, because the process has loaded a JVM already. Load "
                                  "only one copy of this library, and use the Java SDK in a Java program";

/* Returns the length of the UTF-8 character with which a text begins, or 0 if it is cut or has no valid first byte. */
static int character_bytes(const unsigned char *text) {
    int length = *text < 0x80 ? 1 : *text < 0xc2 ? 0 : *text < 0xe0 ? 2 : *text < 0xf0 ? 3 : *text < 0xf5 ? 4 : 0;
    for (int i = 1; i < length; i++) {
        if ((text[i] & 0xc0) != 0x80) {
            return 0;
        }
    }
    return length;
}

const char *hotspot_message(const char *format, const char *detail) {
    static char message[2048];
    (void)snprintf(message, sizeof message, format, detail);
    for (unsigned char *next = (unsigned char *)message; *next != '\0'; next += character_bytes(next)) {
        if (*next == '\\') {
            *next = '/';
        } else if (*next == '"' || *next < ' ' || character_bytes(next) == 0) {
            *next = '?';
        }
    }
    return message;
}

const char *hotspot_missing_file(const char *path) {
    return hotspot_message("Ibid cannot start, because %s is missing or unreadable. Copy the whole folder ibid-runtime "
                           "beside the library",
                           path);
}

const char *ibid_check_resources(uint64_t) { return hotspot_find(); }

static jmp_buf failed_start;
static _Thread_local bool is_starting;

/* HotSpot ends the process after most failures of its start, unless this hook does not return. */
static void JNICALL on_abort(void) {
    if (is_starting) {
        longjmp(failed_start, 1);
    }
}

static bool try_to_create(hotspot_create_function create, JavaVM **vm, JNIEnv **env, JavaVMInitArgs *arguments) {
    if (setjmp(failed_start) != 0) {
        return false;
    }
    return create(vm, (void **)env, arguments) == JNI_OK;
}

const char *ibid_create_runtime(uint64_t heap_bytes, JavaVM **vm, JNIEnv **env) {
    char heap[32];
    (void)snprintf(heap, sizeof heap, "-Xmx%" PRIu64 "m", heap_bytes >> 20);
    JavaVMOption options[RUNTIME_OPTIONS_MAX] = {
        {.optionString = heap},
        {.optionString = "abort", .extraInfo = (void *)on_abort},
#ifdef IBID_JVM_OPTIONS
        {.optionString = "-XX:VMOptionsFile=" IBID_JVM_OPTIONS},
#endif
    };
    JavaVMInitArgs arguments = {.version = JNI_VERSION_1_8, .options = options};
    hotspot_create_function create = NULL;
    const char *failure = complete_runtime_options(&arguments);
    if (failure != NULL || (failure = hotspot_load(&create)) != NULL) {
        return failure;
    }
    hotspot_save_process();
    is_starting = true;
    bool has_started = try_to_create(create, vm, env, &arguments);
    is_starting = false;
    hotspot_restore_process(has_started ? *env : NULL);
    return has_started
               ? NULL
               : "The runtime could not start, and has printed the cause. The process may lack memory, address "
                 "space or threads, the folder ibid-runtime may be damaged, or IBID_RUNTIME_OPTIONS may be wrong";
}
