/* What the C files of the image share. A function runtime_NAME in one of them replaces NAME for the JDK and for the
 * runtime; see link.sh. */
#ifndef IBID_IMAGE_H
#define IBID_IMAGE_H

#include <stdbool.h>
#include <stdint.h>

/* Looks up the processor's instructions, before any other function runs. Returns false for an x86 processor that is
 * older than x86-64-v2. */
bool processor_detect(void);

/* The lowest limit of this process's control groups, or UINT64_MAX. The root is the empty string, except in tests. */
uint64_t container_memory_bytes(const char *root);
uint64_t container_processors(const char *root);

int runtime_open64(const char *path, int flags, ...);

bool random_is_device(const char *path);

/* As open, for a random device. */
int random_open(int flags);

#endif
