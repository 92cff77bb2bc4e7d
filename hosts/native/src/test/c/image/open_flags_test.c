/* Stands in for the JDK's functions below open_flags.c, and prints what they receive for the flags in the argument. */
#include <stdio.h>
#include <stdlib.h>

int runtime_Java_sun_nio_fs_UnixNativeDispatcher_open0(void *env, void *type, long path, int flags, int mode);
int runtime_Java_sun_nio_fs_UnixNativeDispatcher_openat0(void *env, void *type, int folder, long path, int flags,
                                                         int mode);

int Java_sun_nio_fs_UnixNativeDispatcher_open0(void *env, void *type, long path, int flags, int mode) {
    (void)env, (void)type, (void)path, (void)mode;
    return flags;
}

int Java_sun_nio_fs_UnixNativeDispatcher_openat0(void *env, void *type, int folder, long path, int flags, int mode) {
    (void)env, (void)type, (void)folder, (void)path, (void)mode;
    return flags;
}

int main(int count, char **arguments) {
    int flags = (int)strtol(arguments[count - 1], NULL, 10);
    printf("%d %d", runtime_Java_sun_nio_fs_UnixNativeDispatcher_open0(NULL, NULL, 0, flags, 0),
           runtime_Java_sun_nio_fs_UnixNativeDispatcher_openat0(NULL, NULL, 0, 0, flags, 0));
    return 0;
}
