/* Tests the start of a linked runtime. LinkedRuntimeSuite runs each case as a process of its own, in an empty folder.
 */
#define _GNU_SOURCE
#include "cases.h"

static void write_and_read(void) {
    open_database();
    EXPECT(execute(INSERT), IBID_REPLY, "commit");
    EXPECT(execute(COUNT), IBID_REPLY, "rows");
    close_database();
}

static void print_failed_start(void) {
    CHECK(ibid_queue_open(&queue, &answer) == IBID_ERROR);
    puts((const char *)answer.data);
}

static void print_login(void) {
    char options[256];
    (void)snprintf(
        options, sizeof options,
        "{\"callsVersion\": 1, \"databaseID\": \"shop\", \"connect\": {\"mode\": \"server\", \"url\": \"%s\"}}",
        getenv("SERVER"));
    EXPECT(ibid_queue_open(&queue, &answer), IBID_REPLY, "");
    EXPECT(call("database.open", options), IBID_REPLY, "shop");
    CHECK(call("auth.login", "{\"provider\": \"staff\", \"token\": \"ann\"}") == IBID_REPLY);
    puts((const char *)answer.data);
}

static void print_variable_of_child(void) {
    write_and_read();
#ifdef _WIN32
    CHECK(system("echo %JAVA_TOOL_OPTIONS%") == 0);
#else
    CHECK(system("echo $JAVA_TOOL_OPTIONS") == 0);
#endif
}

#ifdef _WIN32

#include <windows.h>

#include <wincrypt.h>

__attribute__((constructor)) static void choose_folder_of_copies(void) {
    const wchar_t *copies = _wgetenv(L"COPIES");
    CHECK(copies == NULL || _wputenv_s(L"ProgramData", copies) == 0);
}

/* Windows trusts the file authority.der for the time of the login. */
static void print_login_with_root(void) {
    BYTE der[4096];
    FILE *file = fopen("authority.der", "rb");
    CHECK(file != NULL);
    DWORD length = (DWORD)fread(der, 1, sizeof der, file);
    (void)fclose(file);
    HCERTSTORE roots = CertOpenStore(CERT_STORE_PROV_SYSTEM_REGISTRY_W, 0, 0, CERT_SYSTEM_STORE_LOCAL_MACHINE, L"Root");
    PCCERT_CONTEXT added = NULL;
    CHECK(CertAddEncodedCertificateToStore(roots, X509_ASN_ENCODING, der, length, CERT_STORE_ADD_REPLACE_EXISTING,
                                           &added));
    CHECK(CertControlStore(roots, 0, CERT_STORE_CTRL_COMMIT, NULL));
    print_login();
    CHECK(CertDeleteCertificateFromStore(added) && CertControlStore(roots, 0, CERT_STORE_CTRL_COMMIT, NULL));
}

static BOOL WINAPI report_shadow_stacks(HANDLE process, int policy, DWORD *flags, SIZE_T size) {
    CHECK(process == GetCurrentProcess() && policy == 15 && size == sizeof *flags);
    *flags = 1;
    return TRUE;
}

/* Wine has no shadow stacks, so a mock takes the place of the function in the library's table of imports. */
static void print_start_with_shadow_stacks(void) {
    char *library = (char *)GetModuleHandleA("ibid.dll");
    const IMAGE_NT_HEADERS *headers = (IMAGE_NT_HEADERS *)(library + ((IMAGE_DOS_HEADER *)library)->e_lfanew);
    IMAGE_DATA_DIRECTORY table = headers->OptionalHeader.DataDirectory[IMAGE_DIRECTORY_ENTRY_IAT];
    void **imports = (void **)(library + table.VirtualAddress);
    CHECK(VirtualProtect(imports, table.Size, PAGE_READWRITE, &(DWORD){0}));
    for (size_t i = 0; i < table.Size / sizeof *imports; i++) {
        if (imports[i] == (void *)GetProcessMitigationPolicy) {
            imports[i] = (void *)report_shadow_stacks;
        }
    }
    print_failed_start();
    CHECK(GetModuleHandleA("jvm.dll") == NULL);
}

static DWORD WINAPI insert_on_thread(void *unused) {
    CHECK(unused == NULL && ibid_call(queue, "store.execute", INSERT, strlen(INSERT), NULL) == IBID_REPLY);
    return 0;
}

/* Windows runs this after it has killed the other threads. */
static void WINAPI call_after_exit(void *) {
    ibid_queue_close(queue);
    const char *text = ibid_call(queue, "database.close", "{}", 2, NULL) == IBID_ERROR ? "closed" : "open";
    WriteFile(GetStdHandle(STD_OUTPUT_HANDLE), text, (DWORD)strlen(text), &(DWORD){0}, NULL);
}

static void threads_and_exit(void) {
    open_database();
    for (int i = 0; i < 50; i++) {
        HANDLE thread = CreateThread(NULL, 0, insert_on_thread, NULL, 0, NULL);
        CHECK(WaitForSingleObject(thread, INFINITE) == WAIT_OBJECT_0 && CloseHandle(thread));
    }
    EXPECT(execute(COUNT), IBID_REPLY, "{\"n\":50}");
    CHECK(FlsSetValue(FlsAlloc(call_after_exit), &queue));
}

#endif

int main(int count, char **arguments) {
    const test_case cases[] = {
#ifdef _WIN32
        CASE(print_login_with_root), CASE(print_start_with_shadow_stacks),
        CASE(threads_and_exit),
#endif
        CASE(write_and_read),        CASE(print_failed_start),
        CASE(print_login),           CASE(print_variable_of_child)};
    CHECK(count == 2);
    return run_case(cases, sizeof cases / sizeof *cases, arguments[1]);
}
