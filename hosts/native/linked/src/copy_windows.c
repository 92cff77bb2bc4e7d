/* The build defines IBID_RUNTIME_ID, a checksum of the runtime's classes. */
#include "copy_windows.h"

#include <aclapi.h>
#include <sddl.h>
#include <stdio.h>
#include <wchar.h>

/* Exceeds the longest path within the runtime. */
enum { INNER_LENGTH_MAX = 64 };

static wide_path concatenate(const wchar_t *first, const wchar_t *second, const wchar_t *third) {
    wide_path path = {{0}};
    if (wcslen(first) + wcslen(second) + wcslen(third) < PATH_LENGTH_MAX) {
        wcscat(wcscat(wcscat(path.text, first), second), third);
    }
    return path;
}

wide_path path_join(const wchar_t *folder, const wchar_t *name) {
    return *folder == L'\0' ? concatenate(L"", L"", L"") : concatenate(folder, L"\\", name);
}

wide_path path_extended(const wchar_t *path) {
    if (wcsncmp(path, L"\\\\", 2) != 0) {
        return concatenate(L"\\\\?\\", path, L"");
    }
    return path[2] == L'?' ? concatenate(path, L"", L"") : concatenate(L"\\\\?\\UNC", path + 1, L"");
}

/* A semicolon would split HotSpot's lists of paths. */
bool is_readable_by_hotspot(const wchar_t *folder) {
    wchar_t expanded[MAX_PATH];
    char encoded[MAX_PATH - INNER_LENGTH_MAX];
    wchar_t decoded[MAX_PATH];
    DWORD length = GetLongPathNameW(folder, expanded, MAX_PATH);
    const wchar_t *name = length == 0 ? folder : expanded;
    return length < MAX_PATH && wcspbrk(name, L";?") == NULL &&
           WideCharToMultiByte(CP_ACP, 0, name, -1, encoded, sizeof encoded, NULL, NULL) != 0 &&
           MultiByteToWideChar(CP_ACP, 0, encoded, -1, decoded, MAX_PATH) != 0 && wcscmp(name, decoded) == 0;
}

static DWORD error_unless(BOOL has_succeeded) { return has_succeeded ? ERROR_SUCCESS : GetLastError(); }

static bool exists(const wchar_t *path) { return GetFileAttributesW(path) != INVALID_FILE_ATTRIBUTES; }

static DWORD create_folder(const wchar_t *folder, SECURITY_ATTRIBUTES *security) {
    return error_unless(CreateDirectoryW(folder, security) || GetLastError() == ERROR_ALREADY_EXISTS);
}

static HANDLE open_existing(const wchar_t *path, DWORD access) {
    return CreateFileW(path, access, FILE_SHARE_READ | FILE_SHARE_WRITE | FILE_SHARE_DELETE, NULL, OPEN_EXISTING,
                       FILE_FLAG_BACKUP_SEMANTICS | FILE_FLAG_OPEN_REPARSE_POINT, NULL);
}

/* A file gets its name only when it is on the disk, so neither a kill nor a power cut leaves a damaged copy. */
static DWORD fsync_and_rename(const wchar_t *from, const wchar_t *to) {
    HANDLE file = open_existing(from, GENERIC_WRITE);
    if (file == INVALID_HANDLE_VALUE) {
        return GetLastError();
    }
    DWORD error = error_unless(FlushFileBuffers(file));
    CloseHandle(file);
    return error != ERROR_SUCCESS ? error : error_unless(MoveFileExW(from, to, MOVEFILE_WRITE_THROUGH));
}

/* Another process may copy the same file meanwhile, and a virus scanner may hold the new file for some seconds. */
static DWORD copy_file(const wchar_t *from, const wchar_t *to) {
    wchar_t process[16];
    wide_path partial = concatenate(to, L".", _ultow(GetCurrentProcessId(), process, 10));
    DWORD error =
        error_unless(CopyFileW(from, partial.text, FALSE) && SetFileAttributesW(partial.text, FILE_ATTRIBUTE_NORMAL));
    if (error == ERROR_SUCCESS) {
        for (int i = 0; (error = fsync_and_rename(partial.text, to)) == ERROR_SHARING_VIOLATION && i < 100; i++) {
            Sleep(50);
        }
    }
    DeleteFileW(partial.text);
    return exists(to) ? ERROR_SUCCESS : error;
}

static DWORD copy_missing_files(const wchar_t *from, const wchar_t *to) {
    WIN32_FIND_DATAW entry;
    HANDLE entries = FindFirstFileW(path_join(from, L"*").text, &entry);
    if (entries == INVALID_HANDLE_VALUE) {
        return GetLastError();
    }
    DWORD error = create_folder(to, NULL);
    for (BOOL has_entry = TRUE; has_entry && error == ERROR_SUCCESS; has_entry = FindNextFileW(entries, &entry)) {
        wide_path source = path_join(from, entry.cFileName);
        wide_path target = path_join(to, entry.cFileName);
        if ((entry.dwFileAttributes & FILE_ATTRIBUTE_DIRECTORY) == 0) {
            error = exists(target.text) ? ERROR_SUCCESS : copy_file(source.text, target.text);
        } else if (entry.cFileName[0] != L'.') {
            error = copy_missing_files(source.text, target.text);
        }
    }
    FindClose(entries);
    return error;
}

static DWORD check_owner(const wchar_t *folder, PSID user) {
    HANDLE handle = open_existing(folder, READ_CONTROL);
    if (handle == INVALID_HANDLE_VALUE) {
        return GetLastError();
    }
    PSID owner = NULL;
    PSECURITY_DESCRIPTOR security = NULL;
    DWORD error =
        GetSecurityInfo(handle, SE_FILE_OBJECT, OWNER_SECURITY_INFORMATION, &owner, NULL, NULL, NULL, &security);
    if (error == ERROR_SUCCESS && (owner == NULL || !EqualSid(owner, user))) {
        error = ERROR_INVALID_OWNER;
    }
    LocalFree(security);
    CloseHandle(handle);
    return error;
}

/* Every user may create folders in ProgramData, and none may plant code for another one. */
static DWORD create_private_folder(const wchar_t *folder, PSID user, const wchar_t *user_id) {
    wchar_t rules[512];
    (void)swprintf(rules, ARRAYSIZE(rules), L"O:%lsD:P(A;OICI;FA;;;%ls)(A;OICI;FA;;;BA)", user_id, user_id);
    SECURITY_ATTRIBUTES security = {.nLength = sizeof security};
    if (!ConvertStringSecurityDescriptorToSecurityDescriptorW(rules, SDDL_REVISION_1, &security.lpSecurityDescriptor,
                                                              NULL)) {
        return GetLastError();
    }
    DWORD error = create_folder(folder, &security);
    LocalFree(security.lpSecurityDescriptor);
    return error != ERROR_SUCCESS ? error : check_owner(folder, user);
}

DWORD copy_runtime(const wchar_t *folder, wide_path *copy) {
    union {
        TOKEN_USER token;
        char space[sizeof(TOKEN_USER) + SECURITY_MAX_SID_SIZE];
    } user;
    DWORD length = 0;
    wchar_t *user_id = NULL;
    if (!GetTokenInformation(GetCurrentProcessToken(), TokenUser, &user, sizeof user.space, &length) ||
        !ConvertSidToStringSidW(user.token.User.Sid, &user_id)) {
        return GetLastError();
    }
    const wchar_t *shared = _wgetenv(L"ProgramData");
    wide_path own = concatenate(shared == NULL ? L"C:\\ProgramData" : shared, L"\\ibid-runtime-", user_id);
    *copy = path_join(own.text, L"" IBID_RUNTIME_ID);
    DWORD error = is_readable_by_hotspot(copy->text) ? create_private_folder(own.text, user.token.User.Sid, user_id)
                                                     : ERROR_BAD_PATHNAME;
    LocalFree(user_id);
    return error != ERROR_SUCCESS ? error : copy_missing_files(path_extended(folder).text, copy->text);
}
