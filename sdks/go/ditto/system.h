// What native_cgo.go needs from the operating system.

#include <stdint.h>
#include <stdio.h>

#ifdef _WIN32

#include <windows.h>

static void *open_library(const char *path) {
	static wchar_t wide[UNICODE_STRING_MAX_CHARS];
	return MultiByteToWideChar(CP_UTF8, 0, path, -1, wide, ARRAYSIZE(wide)) ? LoadLibraryW(wide) : NULL;
}

static void *find_function(void *library, const char *name) { return GetProcAddress(library, name); }

static void describe_failure(const char *path, char *text, size_t capacity) {
	snprintf(text, capacity, "%s: Windows reports the error %lu", path, GetLastError());
}

static uintptr_t current_thread(void) { return GetCurrentThreadId(); }

#else

#include <dlfcn.h>
#include <pthread.h>

static void *open_library(const char *path) { return dlopen(path, RTLD_NOW | RTLD_LOCAL); }
static void *find_function(void *library, const char *name) { return dlsym(library, name); }
static void describe_failure(const char *path, char *text, size_t capacity) { snprintf(text, capacity, "%s", dlerror()); }
static uintptr_t current_thread(void) { return (uintptr_t)pthread_self(); }

#endif
