/* Starts the runtime that is linked into the library. */
#define _GNU_SOURCE
#include "runtime.h"

#include <fcntl.h>
#include <inttypes.h>
#include <jni.h>
#include <malloc.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <unistd.h>

#include "guest.h"
#include "image.h"
#include "runtime_options.h"

#define MIB (UINT64_C(1) << 20)

/* The stacks of the first threads, and the arenas that malloc gives them. */
#define THREADS_ADDRESS_SPACE (512 * MIB)

enum { STARTING_DESCRIPTORS = 16 };

/* The kernel would kill the app before a larger heap were full. The collector needs the other half for a copy of the
 * live objects. */
static uint64_t within_container(uint64_t heap_bytes) {
    uint64_t half = container_memory_bytes("") / 2;
    return heap_bytes < half ? heap_bytes : half;
}

/* A collection that finds no address space ends the process. The heap may exceed its limit by a quarter, a full
 * collection copies all of it, and the rest is for the image's own objects and for the gaps between large arrays. */
static uint64_t address_space_for(uint64_t heap_bytes) { return 4 * heap_bytes + 256 * MIB; }

/* glibc gives each new thread an arena of 64 MiB, up to eight for each processor. Under a limit of the address space,
 * those would leave nothing for further stacks or for the app. So they get a quarter of what the heap leaves. */
static void bound_arenas(uint64_t reserved_bytes) {
    struct rlimit space;
    if (getenv("MALLOC_ARENA_MAX") || getrlimit(RLIMIT_AS, &space) != 0 || space.rlim_cur <= reserved_bytes)
        return;
    uint64_t arenas = (space.rlim_cur - reserved_bytes) / 4 / (64 * MIB) + 1;
    if (arenas < 8 * (uint64_t)sysconf(_SC_NPROCESSORS_ONLN))
        mallopt(M_ARENA_MAX, (int)arenas);
}

static bool has_address_space(uint64_t bytes) {
    void *space = mmap(NULL, bytes, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    return space != MAP_FAILED && munmap(space, bytes) == 0;
}

static bool has_descriptors(int count) {
    int descriptor = eventfd(0, EFD_CLOEXEC);
    if (descriptor < 0)
        return false;
    bool has_rest = count == 1 || has_descriptors(count - 1);
    close(descriptor);
    return has_rest;
}

static void *do_nothing(void *unused) { return unused; }

static bool has_thread(void) {
    pthread_t thread;
    return ibid_start_thread(&thread, do_nothing, NULL) && pthread_join(thread, NULL) == 0;
}

const char *ibid_check_resources(uint64_t heap_bytes) {
    static char message[256];
    uint64_t heap = within_container(heap_bytes);
    uint64_t needed = address_space_for(heap) + THREADS_ADDRESS_SPACE;
    if (!has_address_space(needed)) {
        snprintf(message, sizeof message,
                 "Ibid needs %" PRIu64 " MiB of address space for a heap of %" PRIu64 " MiB, and the process has less "
                 "left. Raise its limit (ulimit -v), or lower the heap with ibid_set_heap_limit or IBID_HEAP_MB.",
                 needed / MIB, heap / MIB);
        return message;
    }
    if (!has_descriptors(STARTING_DESCRIPTORS) || random_open(O_RDONLY) < 0)
        return "Ibid cannot start, because the process has too few file descriptors left; see ulimit -n.";
    return has_thread() ? NULL : "Ibid cannot start, because the process has no thread left; see ulimit -u.";
}

const char *ibid_create_runtime(uint64_t heap_bytes, JavaVM **vm, JNIEnv **env) {
    if (!processor_detect()) {
        return "Ibid needs a processor with the instructions of x86-64-v2, such as SSE4.2 and POPCNT, and this one "
               "lacks them.";
    }
    char heap[32], space[64];
    heap_bytes = within_container(heap_bytes);
    snprintf(heap, sizeof heap, "-Xmx%" PRIu64, heap_bytes);
    snprintf(space, sizeof space, "-XX:ReservedAddressSpaceSize=%" PRIu64, address_space_for(heap_bytes) / MIB * MIB);
    JavaVMOption options[RUNTIME_OPTIONS_MAX] = {
        {.optionString = heap},
        {.optionString = space},
        /* Otherwise each thread would take as much as the app's limit of the stack, or as little. */
        {.optionString = "-Xss8m"},
        /* A small young generation keeps the resident memory low, and the pauses short. */
        {.optionString = "-Xmn16m"},
        /* SLF4J would complain on stderr that the logs of dbus-java go nowhere. */
        {.optionString = "-Dslf4j.internal.verbosity=ERROR"},
    };
    JavaVMInitArgs arguments = {.version = JNI_VERSION_1_8, .options = options};
    const char *problem = complete_runtime_options(&arguments);
    if (problem)
        return problem;

    bound_arenas(address_space_for(heap_bytes));
    if (JNI_CreateJavaVM(vm, (void **)env, &arguments) == JNI_OK)
        return NULL;
    return getenv("IBID_RUNTIME_OPTIONS")
               ? "The runtime could not start. Check IBID_RUNTIME_OPTIONS."
               : "The runtime could not start. The process may lack memory, address space or threads.";
}
