/* Implements hotspot.h for Linux and macOS. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <limits.h>
#include <locale.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "guest.h"
#include "hotspot.h"

#ifdef __APPLE__
#include <crt_externs.h>
#include <xlocale.h>
#define environ (*_NSGetEnviron())
#define LIBRARY(name) "lib" name ".dylib"
#else
#define LIBRARY(name) "lib" name ".so"
#endif

#define JVM_FILE "server/" LIBRARY("jvm")
#define COUNT(array) (sizeof(array) / sizeof *(array))

#ifdef IBID_JDK

static const char runtime_folder[] = IBID_JDK;

#else

static char runtime_folder[PATH_MAX + sizeof "/ibid-runtime"];

/* This runs when the library is loaded, because its name may be relative to a working folder that the app then leaves.
 */
__attribute__((constructor)) static void locate_runtime(void) {
    Dl_info library;
    if (dladdr(runtime_folder, &library) != 0 && realpath(library.dli_fname, runtime_folder) != NULL) {
        strcpy(strrchr(runtime_folder, '/'), "/ibid-runtime");
    } else {
        runtime_folder[0] = '\0';
    }
}

#endif

static const char *path_of(const char *file) {
    static char path[sizeof runtime_folder + 64];
    (void)snprintf(path, sizeof path, "%s/lib/%s", runtime_folder, file);
    return path;
}

const char *hotspot_find(void) {
    const char *const files[] = {JVM_FILE,          "modules",      LIBRARY("java"),
                                 LIBRARY("jimage"), LIBRARY("net"), LIBRARY("nio")};
    if (runtime_folder[0] == '\0') {
        return "Ibid cannot find the folder ibid-runtime, because the library was not loaded from a file";
    }
    if (strchr(runtime_folder, ':') != NULL) {
        return hotspot_message("Ibid cannot start from %s. Move it to a path without a colon", runtime_folder);
    }
    for (size_t i = 0; i < COUNT(files); i++) {
        if (access(path_of(files[i]), R_OK) != 0) {
            return hotspot_missing_file(path_of(files[i]));
        }
    }
    return NULL;
}

const char *hotspot_load(hotspot_create_function *create) {
    static void *jvm;
    if (dlsym(RTLD_DEFAULT, "JVM_GetManagement") != NULL) {
        return HOTSPOT_SECOND_JVM;
    }
    jvm = dlopen(path_of(JVM_FILE), RTLD_NOW | RTLD_GLOBAL);
    *create = jvm == NULL ? NULL : (hotspot_create_function)dlsym(jvm, "JNI_CreateJavaVM");
    return *create == NULL ? hotspot_message("Ibid cannot load its runtime: %s", dlerror()) : NULL;
}

static const char *const JAVA_VARIABLES[] = {"JAVA_TOOL_OPTIONS=", "_JAVA_OPTIONS="};
static char *const PLACEHOLDERS[] = {"IBID_HIDDEN_1=", "IBID_HIDDEN_2="};

static struct {
    char *variables[COUNT(JAVA_VARIABLES)];
    char *locale;
    struct sigaction on_sigpipe;
} saved;

/* The threads that HotSpot starts from this one inherit the mask. */
static void admit_jvm_signal(void) {
    sigset_t admitted;
    sigemptyset(&admitted);
    sigaddset(&admitted, IBID_JVM_SIGNAL);
    pthread_sigmask(SIG_UNBLOCK, &admitted, NULL);
    ibid_admit_jvm_signal();
}

/* Replaces the variable that begins with a prefix, and returns it or NULL. Unlike unsetenv and setenv, this neither
 * moves nor frees the others, which another thread may be reading. */
static char *swap_variable(const char *prefix, char *replacement) {
    for (char **entry = environ; entry != NULL && *entry != NULL; entry++) {
        char *variable = *entry;
        if (strncmp(variable, prefix, strlen(prefix)) == 0) {
            *entry = replacement;
            return variable;
        }
    }
    return NULL;
}

void hotspot_save_process(void) {
    for (size_t i = 0; i < COUNT(JAVA_VARIABLES); i++) {
        saved.variables[i] = swap_variable(JAVA_VARIABLES[i], PLACEHOLDERS[i]);
    }
    /* HotSpot sets the locale of the process, and takes the encoding of file names from that of the thread. */
    saved.locale = strdup(setlocale(LC_ALL, NULL));
    uselocale(newlocale(LC_CTYPE_MASK, "C.UTF-8", (locale_t)0));
    sigaction(SIGPIPE, NULL, &saved.on_sigpipe);
    admit_jvm_signal();
}

static void restore_locale(void) {
    locale_t utf8 = uselocale(LC_GLOBAL_LOCALE);
    if (utf8 != LC_GLOBAL_LOCALE) {
        freelocale(utf8);
    }
    (void)setlocale(LC_ALL, saved.locale);
    free(saved.locale);
}

/* HotSpot needs these signals, and passes on those that it has not caused. Go and .NET can take them only on the
 * alternate stack. */
static void handle_on_alternate_stack(void) {
    const int signals[] = {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGXFSZ, SIGUSR2, SIGPIPE};
    for (size_t i = 0; i < COUNT(signals); i++) {
        struct sigaction action;
        if (sigaction(signals[i], NULL, &action) == 0) {
            action.sa_flags |= SA_ONSTACK;
            sigaction(signals[i], &action, NULL);
        }
    }
}

/* The JDK resets the action for SIGCHLD, once, when this class is initialized. */
static void initialize_processes(JNIEnv *env) {
    struct sigaction on_sigchld;
    sigaction(SIGCHLD, NULL, &on_sigchld);
    (*env)->FindClass(env, "java/lang/ProcessImpl");
    sigaction(SIGCHLD, &on_sigchld, NULL);
}

void hotspot_restore_process(JNIEnv *env) {
    for (size_t i = 0; i < COUNT(JAVA_VARIABLES); i++) {
        if (saved.variables[i] != NULL) {
            swap_variable(PLACEHOLDERS[i], saved.variables[i]);
        }
    }
    restore_locale();
    handle_on_alternate_stack();
#ifdef __linux__
    /* The threads of Ibid block SIGPIPE. macOS would send it to another thread, so HotSpot's handler stays there. */
    sigaction(SIGPIPE, &saved.on_sigpipe, NULL);
#endif
    if (env != NULL) {
        initialize_processes(env);
    }
}
