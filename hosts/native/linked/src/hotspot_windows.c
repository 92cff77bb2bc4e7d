/* Implements hotspot.h for Windows. */
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <wchar.h>

#include "copy_windows.h"
#include "hotspot.h"

#define JVM_FILE L"bin\\server\\jvm.dll"

static wide_path runtime_folder;
static HMODULE jvm;

/* Returns a path in UTF-8, and an error code of Windows unless that is 0. */
static const char *describe(const wchar_t *path, DWORD error) {
    static char text[3 * PATH_LENGTH_MAX + 32];
    WideCharToMultiByte(CP_UTF8, 0, path, -1, text, 3 * PATH_LENGTH_MAX, NULL, NULL);
    if (error != ERROR_SUCCESS) {
        (void)snprintf(text + strlen(text), 32, " (Windows error %lu)", error);
    }
    return text;
}

/* HotSpot changes return addresses, and resumes at other addresses after a fault. Windows would kill the process. */
static bool has_shadow_stacks(void) {
    /* MinGW's headers lack ProcessUserShadowStackPolicy, EnableUserShadowStack and SetContextIpValidation. */
    enum { SHADOW_STACK_POLICY = 15, ENABLED = 1, VALIDATES_CONTEXT = 4 };
    DWORD flags = 0;
    return GetProcessMitigationPolicy(GetCurrentProcess(), (PROCESS_MITIGATION_POLICY)SHADOW_STACK_POLICY, &flags,
                                      sizeof flags) &&
           (flags & (ENABLED | VALIDATES_CONTEXT)) != 0;
}

/* Also pins the library, whose threads would outlive a FreeLibrary. */
static wide_path folder_of_library(void) {
    HMODULE library = NULL;
    wide_path path = {{0}};
    GetModuleHandleExW(GET_MODULE_HANDLE_EX_FLAG_FROM_ADDRESS | GET_MODULE_HANDLE_EX_FLAG_PIN, runtime_folder.text,
                       &library);
    GetModuleFileNameW(library, path.text, PATH_LENGTH_MAX);
    wchar_t *name = wcsrchr(path.text, L'\\');
    if (name != NULL) {
        *name = L'\0';
    }
    if (wcsncmp(path.text, L"\\\\?\\", 4) == 0 && path.text[5] == L':') {
        wmemmove(path.text, path.text + 4, PATH_LENGTH_MAX - 4);
    }
    return path;
}

const char *hotspot_find(void) {
    const wchar_t *const files[] = {JVM_FILE,           L"lib\\modules", L"bin\\java.dll",
                                    L"bin\\jimage.dll", L"bin\\net.dll", L"bin\\nio.dll"};
    if (has_shadow_stacks()) {
        return "Ibid cannot start, because this program runs with shadow stacks (hardware-enforced stack protection). "
               "In a .NET project, set <CETCompat>false</CETCompat> and publish again. Otherwise link the program with "
               "/CETCOMPAT:NO, or turn that protection off for it under Exploit protection in Windows Security";
    }
    wide_path folder = path_join(folder_of_library().text, L"ibid-runtime");
    for (size_t i = 0; i < ARRAYSIZE(files); i++) {
        wide_path file = path_join(folder.text, files[i]);
        if (GetFileAttributesW(path_extended(file.text).text) == INVALID_FILE_ATTRIBUTES) {
            return hotspot_missing_file(describe(file.text, ERROR_SUCCESS));
        }
    }
    runtime_folder = folder;
    DWORD error = is_readable_by_hotspot(folder.text) ? ERROR_SUCCESS : copy_runtime(folder.text, &runtime_folder);
    if (error != ERROR_SUCCESS) {
        return hotspot_message(
            "Ibid cannot copy its runtime to %s. It needs no copy if you install the program under a "
            "short path with only ASCII letters",
            describe(runtime_folder.text, error));
    }
    return NULL;
}

/* HotSpot causes faults in its own and in generated code, and handles them. Windows then still calls the continue
 * handlers, and Go's would end the process. This one comes first, and ends that search. */
static LONG WINAPI continue_after_own_fault(EXCEPTION_POINTERS *fault) {
    MEMORY_BASIC_INFORMATION code;
    bool is_own = VirtualQuery(fault->ExceptionRecord->ExceptionAddress, &code, sizeof code) != 0 &&
                  (code.AllocationBase == jvm || (code.Type == MEM_PRIVATE && code.Protect == PAGE_EXECUTE_READWRITE));
    return is_own ? EXCEPTION_CONTINUE_EXECUTION : EXCEPTION_CONTINUE_SEARCH;
}

/* The library's dependencies come from its own folder or from the system, and never from the PATH. */
static HMODULE load(const wchar_t *file) {
    return LoadLibraryExW(path_join(runtime_folder.text, file).text, NULL,
                          LOAD_LIBRARY_SEARCH_DLL_LOAD_DIR | LOAD_LIBRARY_SEARCH_SYSTEM32);
}

const char *hotspot_load(hotspot_create_function *create) {
    /* HotSpot would look for the dependencies of these beside the app and on the PATH, where another Java may be. */
    const wchar_t *const libraries[] = {L"bin\\vcruntime140.dll", L"bin\\vcruntime140_1.dll",
                                        L"bin\\msvcp140.dll",     JVM_FILE,
                                        L"bin\\java.dll",         L"bin\\net.dll"};
    if (GetModuleHandleW(L"jvm.dll") != NULL) {
        return HOTSPOT_SECOND_JVM;
    }
    for (size_t i = 0; i < ARRAYSIZE(libraries); i++) {
        if (load(libraries[i]) == NULL) {
            DWORD error = GetLastError();
            return hotspot_missing_file(describe(path_join(runtime_folder.text, libraries[i]).text, error));
        }
    }
    jvm = GetModuleHandleW(L"jvm.dll");
    *create = (hotspot_create_function)(void *)GetProcAddress(jvm, "JNI_CreateJavaVM");
    AddVectoredContinueHandler(TRUE, continue_after_own_fault);
    return *create == NULL ? hotspot_missing_file("jvm.dll") : NULL;
}

/* HotSpot shares the Universal C Runtime with most apps, whereas this library is linked with msvcrt.dll. */
#define UCRT(function) ((__typeof__(&function))(void *)GetProcAddress(GetModuleHandleW(L"ucrtbase.dll"), #function))

static const wchar_t *const JAVA_VARIABLES[] = {L"JAVA_TOOL_OPTIONS", L"_JAVA_OPTIONS", L"_ALT_JAVA_HOME_DIR"};

static struct {
    wchar_t *variables[ARRAYSIZE(JAVA_VARIABLES)];
    /* HotSpot makes stdin, stdout and stderr binary. A stream that the app lacks has -1. */
    int stream_modes[3];
} saved;

static int swap_stream_mode(unsigned stream, int mode) {
    int descriptor = UCRT(_fileno)(UCRT(__acrt_iob_func)(stream));
    /* cppcheck-suppress knownConditionTrueFalse */
    return descriptor < 0 || mode < 0 ? -1 : UCRT(_setmode)(descriptor, mode);
}

void hotspot_save_process(void) {
    for (size_t i = 0; i < ARRAYSIZE(JAVA_VARIABLES); i++) {
        const wchar_t *value = UCRT(_wgetenv)(JAVA_VARIABLES[i]);
        if (value != NULL && (saved.variables[i] = _wcsdup(value)) != NULL) {
            UCRT(_wputenv_s)(JAVA_VARIABLES[i], L"");
        }
    }
    for (unsigned i = 0; i < ARRAYSIZE(saved.stream_modes); i++) {
        saved.stream_modes[i] = swap_stream_mode(i, _O_BINARY);
    }
}

void hotspot_restore_process(JNIEnv *) {
    for (size_t i = 0; i < ARRAYSIZE(JAVA_VARIABLES); i++) {
        if (saved.variables[i] != NULL) {
            UCRT(_wputenv_s)(JAVA_VARIABLES[i], saved.variables[i]);
            free(saved.variables[i]);
        }
    }
    for (unsigned i = 0; i < ARRAYSIZE(saved.stream_modes); i++) {
        swap_stream_mode(i, saved.stream_modes[i]);
    }
}
