/* What hotspot.c needs of the system. A function that returns a text returns NULL, or the message of its failure. */
#ifndef IBID_HOTSPOT_H
#define IBID_HOTSPOT_H

#include <jni.h>
#include <stdbool.h>

typedef jint(JNICALL *hotspot_create_function)(JavaVM **vm, void **env, void *arguments);

/* Finds the runtime, and checks that this process can run it. */
const char *hotspot_find(void);

/* Loads the runtime that was found. It is never unloaded. */
const char *hotspot_load(hotspot_create_function *create);

/* These two surround the start of HotSpot. They hide the variables that configure the user's own Java, and undo what
 * HotSpot changes in the process without needing it. `env` is NULL if the start has failed. */
void hotspot_save_process(void);
void hotspot_restore_process(JNIEnv *env);

/* hotspot.c has the messages. Each is valid until the next one is made. */

extern const char HOTSPOT_SECOND_JVM[];

/* The format has one %s for the detail, which may have any bytes. */
const char *hotspot_message(const char *format, const char *detail);

const char *hotspot_missing_file(const char *path);

#endif
