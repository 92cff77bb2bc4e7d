/* The functions of Android's C library that glibc lacks, or has with other types. build.sh gives bionic_NAME the name NAME. */
#define _GNU_SOURCE
#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* --- The standard streams are the three elements of an array. */

enum { FILE_BYTES = 152 };

char bionic___sF[3 * FILE_BYTES];
void *bionic_stderr = bionic___sF + 2 * FILE_BYTES;

static FILE *stream(void *file) {
    FILE *standard[] = {stdin, stdout, stderr};
    for (int i = 0; i < 3; i++) {
        if (file == bionic___sF + i * FILE_BYTES) {
            return standard[i];
        }
    }
    return file;
}

int bionic_vfprintf(void *file, const char *format, va_list values) { return vfprintf(stream(file), format, values); }

int bionic_fprintf(void *file, const char *format, ...) {
    va_list values;
    va_start(values, format);
    int count = vfprintf(stream(file), format, values);
    va_end(values);
    return count;
}

int bionic_fputc(int character, void *file) { return fputc(character, stream(file)); }

int bionic_fflush(void *file) { return fflush(stream(file)); }

size_t bionic_fwrite(const void *data, size_t size, size_t count, void *file) {
    return fwrite(data, size, count, stream(file));
}

/* --- The checked variants ignore their last argument, the size of the buffer. */

size_t bionic___fwrite_chk(const void *data, size_t size, size_t count, void *file) {
    return fwrite(data, size, count, stream(file));
}

char *bionic___strchr_chk(const char *text, int character) { return strchr(text, character); }

size_t bionic___strlen_chk(const char *text) { return strlen(text); }

ssize_t bionic___write_chk(int descriptor, const void *data, size_t count) { return write(descriptor, data, count); }

/* --- Errors */

int *bionic___errno(void) { return &errno; }

char *bionic___gnu_strerror_r(int error, char *buffer, size_t size) { return strerror_r(error, buffer, size); }

int bionic_strerror_r(int error, char *buffer, size_t size) {
    snprintf(buffer, size, "%s", strerror(error));
    return 0;
}

void bionic___assert2(const char *file, int line, const char *function, const char *condition) {
    fprintf(stderr, "%s:%d %s\n", file, line, condition);
    abort();
}

void bionic_android_set_abort_message(const char *message) { fprintf(stderr, "abort: %s\n", message); }

/* --- The system. Its structures and constants differ from glibc's. */

/* The JVM needs its own handlers. */
int bionic_sigaction(int signal, const void *action, void *former) {
    errno = ENOSYS;
    return -1;
}

long bionic_sysconf(int name) {
    enum { PAGESIZE = 0x27, PAGE_SIZE = 0x28, NPROCESSORS_CONF = 0x60, NPROCESSORS_ONLN = 0x61 };
    if (name == PAGESIZE || name == PAGE_SIZE) {
        return sysconf(_SC_PAGESIZE);
    }
    return name == NPROCESSORS_CONF || name == NPROCESSORS_ONLN ? sysconf(_SC_NPROCESSORS_ONLN) : -1;
}

/* Android's jmp_buf is smaller than glibc's. These keep only the registers that a call preserves. */
__asm__(
    ".text; .globl bionic__setjmp, bionic__longjmp; .type bionic__setjmp,@function; .type bionic__longjmp,@function\n"
    "bionic__setjmp:\n"
    "  mov %rbx,(%rdi); mov %rbp,8(%rdi); mov %r12,16(%rdi); mov %r13,24(%rdi); mov %r14,32(%rdi); mov %r15,40(%rdi)\n"
    "  lea 8(%rsp),%rdx; mov %rdx,48(%rdi); mov (%rsp),%rdx; mov %rdx,56(%rdi); xor %eax,%eax; ret\n"
    "bionic__longjmp:\n"
    "  xor %eax,%eax; cmp $1,%esi; adc %esi,%eax\n"
    "  mov (%rdi),%rbx; mov 8(%rdi),%rbp; mov 16(%rdi),%r12; mov 24(%rdi),%r13; mov 32(%rdi),%r14; mov 40(%rdi),%r15\n"
    "  mov 48(%rdi),%rsp; jmp *56(%rdi)\n");

/* --- Logcat is standard error. These names have no version. */

int __android_log_vprint(int priority, const char *tag, const char *format, va_list values) {
    enum { INFO = 4 };
    if (priority < INFO) {
        return 0;
    }
    fprintf(stderr, "[%d %s] ", priority, tag);
    vfprintf(stderr, format, values);
    return fputc('\n', stderr);
}

int __android_log_print(int priority, const char *tag, const char *format, ...) {
    va_list values;
    va_start(values, format);
    int result = __android_log_vprint(priority, tag, format, values);
    va_end(values);
    return result;
}

int __android_log_write(int priority, const char *tag, const char *text) {
    return __android_log_print(priority, tag, "%s", text);
}

void __android_log_assert(const char *condition, const char *tag, const char *format, ...) {
    enum { FATAL = 7 };
    va_list values;
    va_start(values, format);
    __android_log_vprint(FATAL, tag, format ? format : condition, values);
    abort();
}

/* --- The app has no assets, since its bundle is a file. */

#define ABSENT(name)                                  \
    void name(void) {                                 \
        fprintf(stderr, #name " is not simulated\n"); \
        abort();                                      \
    }

ABSENT(AAssetManager_fromJava)
ABSENT(AAssetManager_open)
ABSENT(AAsset_close)
ABSENT(AAsset_getBuffer)
ABSENT(AAsset_getLength)
ABSENT(AAsset_read)
