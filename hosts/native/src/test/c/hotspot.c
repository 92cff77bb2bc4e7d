/* Runs the library on HotSpot, so that tests need no native image. NativeLibrary compiles this file, and defines
 * IBID_JVM, the path of libjvm.so, and IBID_JVM_OPTIONS, the path of a file with its options. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <inttypes.h>
#include <locale.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "guest.h"
#include "runtime.h"

typedef jint (*create_function)(JavaVM **, void **, void *);

/* HotSpot needs these signals, and passes on those that it has not caused. Go and .NET can take them only on the
 * alternate stack. */
static void handle_on_alternate_stack(void) {
    const int signals[] = {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGXFSZ, SIGUSR2};
    for (size_t i = 0; i < sizeof signals / sizeof *signals; i++) {
        struct sigaction action;
        if (sigaction(signals[i], NULL, &action) == 0) {
            action.sa_flags |= SA_ONSTACK;
            sigaction(signals[i], &action, NULL);
        }
    }
}

/* HotSpot sets the locale of the process, and takes the encoding of file names from that of the thread. */
static jint create_in_utf8(create_function create, JavaVM **vm, JNIEnv **env, JavaVMInitArgs *arguments) {
    char *process_locale = strdup(setlocale(LC_ALL, NULL));
    locale_t utf8 = newlocale(LC_CTYPE_MASK, "C.UTF-8", (locale_t)0);
    locale_t thread_locale = uselocale(utf8);
    jint status = create(vm, (void **)env, arguments);
    uselocale(thread_locale);
    if (utf8 != (locale_t)0) {
        freelocale(utf8);
    }
    (void)setlocale(LC_ALL, process_locale);
    free(process_locale);
    return status;
}

/* The JDK resets the action for SIGCHLD, once, when this class is initialized. */
static void initialize_processes(JNIEnv *env) {
    struct sigaction on_sigchld;
    sigaction(SIGCHLD, NULL, &on_sigchld);
    (*env)->FindClass(env, "java/lang/ProcessImpl");
    sigaction(SIGCHLD, &on_sigchld, NULL);
}

/* The threads that HotSpot starts from this one inherit the mask. */
static void admit_jvm_signal(void) {
    sigset_t admitted;
    sigemptyset(&admitted);
    sigaddset(&admitted, SIGRTMAX - 2);
    pthread_sigmask(SIG_UNBLOCK, &admitted, NULL);
    ibid_admit_jvm_signal();
}

/* HotSpot makes its own checks. */
const char *ibid_check_resources(uint64_t heap_bytes) {
    (void)heap_bytes;
    return NULL;
}

const char *ibid_create_runtime(uint64_t heap_bytes, JavaVM **vm, JNIEnv **env) {
    static void *library; /* It is never closed. */
    library = dlopen(IBID_JVM, RTLD_NOW | RTLD_GLOBAL);
    create_function create = library == NULL ? NULL : (create_function)dlsym(library, "JNI_CreateJavaVM");
    if (create == NULL) {
        return "The libjvm.so for which this library was built cannot be loaded";
    }
    char heap[32];
    (void)snprintf(heap, sizeof heap, "-Xmx%" PRIu64 "m", heap_bytes >> 20);
    JavaVMOption options[] = {{.optionString = "-XX:VMOptionsFile=" IBID_JVM_OPTIONS}, {.optionString = heap}};
    JavaVMInitArgs arguments = {JNI_VERSION_1_8, sizeof options / sizeof *options, options, JNI_FALSE};

    /* The image leaves SIGPIPE alone, so the tests must not profit from HotSpot's handler. */
    struct sigaction on_sigpipe;
    sigaction(SIGPIPE, NULL, &on_sigpipe);
    admit_jvm_signal();
    jint status = create_in_utf8(create, vm, env, &arguments);
    sigaction(SIGPIPE, &on_sigpipe, NULL);
    handle_on_alternate_stack();
    if (status != JNI_OK) {
        return "HotSpot has failed to start";
    }
    initialize_processes(*env);
    return NULL;
}
