/* The functions that the JDK's C libraries expect of a JVM. Those that are missing here throw an error; see unlinked.h.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <jni.h>
#include <pthread.h>
#include <sched.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#include "image.h"
#include "unlinked.h"

#define NANOS_PER_SECOND 1000000000L

intptr_t throw_unlinked(const char *function) {
    JavaVM *vm;
    JNIEnv *env;
    jsize count = 0;
    JNI_GetCreatedJavaVMs(&vm, 1, &count);
    if (count == 0 || (*vm)->GetEnv(vm, (void **)&env, JNI_VERSION_1_8) != JNI_OK)
        return 0;
    char message[256];
    snprintf(message, sizeof message, "libibid does not contain the JDK's function %s", function);
    jclass error = (*env)->FindClass(env, "java/lang/UnsatisfiedLinkError");
    if (error)
        (*env)->ThrowNew(env, error, message);
    return 0;
}

static jlong nanos(clockid_t clock) {
    struct timespec now;
    clock_gettime(clock, &now);
    return now.tv_sec * NANOS_PER_SECOND + now.tv_nsec;
}

jlong JVM_NanoTime(void) { return nanos(CLOCK_MONOTONIC); }

jlong JVM_CurrentTimeMillis(void) { return nanos(CLOCK_REALTIME) / 1000000; }

/* Returns the nanoseconds since the given second, or -1 if the caller must choose a nearer one. */
jlong JVM_GetNanoTimeAdjustment(JNIEnv *, jclass, jlong second) {
    jlong now = nanos(CLOCK_REALTIME);
    return labs(now / NANOS_PER_SECOND - second) >= 1L << 32 ? -1 : now - second * NANOS_PER_SECOND;
}

static uint64_t processor_quota;

static void read_processor_quota(void) { processor_quota = container_processors(""); }

jint JVM_ActiveProcessorCount(void) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, read_processor_quota);
    cpu_set_t allowed;
    uint64_t count =
        sched_getaffinity(0, sizeof allowed, &allowed) == 0 ? CPU_COUNT(&allowed) : sysconf(_SC_NPROCESSORS_ONLN);
    return (jint)(count < processor_quota ? count : processor_quota);
}

void *JVM_FindLibraryEntry(void *library, const char *name) { return dlsym(library, name); }

char *JVM_NativePath(char *path) { return path; }

void JVM_BeforeHalt(void) {}

void JVM_Halt(jint status) { _exit(status); }

int jio_vsnprintf(char *text, size_t size, const char *format, va_list arguments) {
    int length = vsnprintf(text, size, format, arguments);
    return (size_t)length < size ? length : -1;
}

int jio_vfprintf(FILE *file, const char *format, va_list arguments) { return vfprintf(file, format, arguments); }

/* The image initializes a library that is linked in by this name. StaticJdk has renamed the library's own JNI_OnLoad,
 * if it has one. */
#define LINKED_LIBRARY(name)                                                                                           \
    __attribute__((weak)) jint jdk_##name##_on_load(JavaVM *vm, void *reserved);                                       \
    jint JNI_OnLoad_##name(JavaVM *vm, void *reserved) {                                                               \
        bool has_failed = jdk_##name##_on_load && jdk_##name##_on_load(vm, reserved) < 0;                              \
        return has_failed ? JNI_ERR : JNI_VERSION_1_8;                                                                 \
    }

LINKED_LIBRARY(java)
LINKED_LIBRARY(net)
LINKED_LIBRARY(nio)
LINKED_LIBRARY(zip)
LINKED_LIBRARY(extnet)
