/* What ibid.c needs of a Java runtime beyond JNI. The native image and HotSpot each have a file that defines it. */
#ifndef IBID_RUNTIME_H
#define IBID_RUNTIME_H

#include <jni.h>
#include <stdint.h>

/* Both functions run on a new thread with a large stack, and on one thread at a time. They return NULL, or a message as
 * that of an ibid_problem, which stays valid until the next call. */

/* Names a resource that the process lacks for the runtime. That may pass, so this function may be called again. */
const char *ibid_check_resources(uint64_t heap_bytes);

/* Creates the runtime, and attaches the calling thread. It is called at most once. */
const char *ibid_create_runtime(uint64_t heap_bytes, JavaVM **vm, JNIEnv **env);

#endif
