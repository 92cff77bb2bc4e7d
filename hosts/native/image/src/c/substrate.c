/* The functions that the image's runtime, Substrate VM, expects of a GraalVM's static libraries. */
#define _GNU_SOURCE
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "image.h"

#ifdef __aarch64__
#include "aarch64cpufeatures.h"
#else
#include "amd64cpufeatures.h"
#endif

void initialize(void) {}

char **getEnviron(void) { return environ; }

int getThreadId(void) { return (int)syscall(SYS_gettid); }

/* The value for an unknown time. Only the management beans ask. */
long getThreadUserTimeSlow([[maybe_unused]] int thread) { return -1; }

void codeSynchronization_clearCache(char *start, long size) { __builtin___clear_cache(start, start + size); }

/* Java cannot call a variadic function. */
int fprintfSD(FILE *file, const char *format, const char *text, int number) {
    return fprintf(file, format, text, number);
}

int openSII(const char *path, int flags, int mode) { return runtime_open64(path, flags, mode); }

void *mremapP(void *from, size_t size, size_t new_size, int flags, void *to) {
    return mremap(from, size, new_size, flags, to);
}

/* Returns the name of the time zone, which the caller frees. For a name that the JDK does not know, it takes the
 * system's present offset. */
char *SVM_FindJavaTZmd([[maybe_unused]] const char *windows_names, [[maybe_unused]] int length) {
    static const char folder[] = "zoneinfo/";
    char target[PATH_MAX] = "";
    const char *zone = getenv("TZ");
    if (!zone)
        zone = readlink("/etc/localtime", target, sizeof target - 1) > 0 ? target : "localtime";
    const char *below = strstr(zone, folder);
    return strdup(below ? below + strlen(folder) : zone + (*zone == ':'));
}

#ifdef __aarch64__
/* The image uses only what ARMv8.0 guarantees. */
void determineCPUFeatures(CPUFeatures *features) { features->fFP = features->fASIMD = 1; }
#else
/* The image has variants of some loops for AVX2, and assumes x86-64-v2 elsewhere. */
void determineCPUFeatures(CPUFeatures *features) {
    features->fCX8 = features->fCMOV = features->fFXSR = features->fMMX = features->fSSE = features->fSSE2 = 1;
    features->fSSE3 = features->fSSSE3 = features->fSSE4_1 = features->fSSE4_2 = features->fPOPCNT = 1;
    features->fAVX = __builtin_cpu_supports("avx") != 0;
    features->fAVX2 = __builtin_cpu_supports("avx2") != 0;
}
#endif

/* These two return 0 for a processor that suffices. runtime.c starts the runtime on no other. */
int checkCPUFeatures([[maybe_unused]] const char *required) { return 0; }

int checkCPUFeaturesOrExit([[maybe_unused]] const char *required, [[maybe_unused]] const char *message) { return 0; }
