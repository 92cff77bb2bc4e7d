/* HotSpot opens its own files by names in the system's code page, and the JDK expands short names. So a runtime whose
 * path has other letters, or is too long, can run only from a copy. */
#ifndef IBID_COPY_WINDOWS_H
#define IBID_COPY_WINDOWS_H

#include <stdbool.h>
#include <windows.h>

enum { PATH_LENGTH_MAX = 4096 };

typedef struct {
    wchar_t text[PATH_LENGTH_MAX];
} wide_path;

/* Returns an empty path, which names no file, if the result is too long. */
wide_path path_join(const wchar_t *folder, const wchar_t *name);

/* Returns the form of an absolute path that may be longer than MAX_PATH. */
wide_path path_extended(const wchar_t *path);

bool is_readable_by_hotspot(const wchar_t *folder);

/* Completes the user's copy of this build of the runtime, in ProgramData. Returns an error code of Windows, or 0. */
DWORD copy_runtime(const wchar_t *folder, wide_path *copy);

#endif
