// What native_cgo.go needs from the operating system.

#include <stdint.h>
#include <stdio.h>

#ifdef _WIN32

#include <windows.h>

// The library's runtime causes and handles faults as a part of its work. Windows then calls the continue handlers, and
// Go's ends the program for any fault outside Go. So this handler ends the chain for a fault in the runtime or in
// generated code.
static LONG CALLBACK hide_fault_from_go(EXCEPTION_POINTERS *fault) {
	MEMORY_BASIC_INFORMATION code;
	if (VirtualQuery(fault->ExceptionRecord->ExceptionAddress, &code, sizeof code) && code.State == MEM_COMMIT &&
			(code.Type != MEM_IMAGE || code.AllocationBase == GetModuleHandleW(L"jvm.dll"))) {
		return EXCEPTION_CONTINUE_EXECUTION;
	}
	return EXCEPTION_CONTINUE_SEARCH;
}

static void *open_library(const char *path) {
	static wchar_t wide[UNICODE_STRING_MAX_CHARS];
	HMODULE library = MultiByteToWideChar(CP_UTF8, 0, path, -1, wide, ARRAYSIZE(wide)) ? LoadLibraryW(wide) : NULL;
	return library && AddVectoredContinueHandler(1, hide_fault_from_go) ? library : NULL;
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
