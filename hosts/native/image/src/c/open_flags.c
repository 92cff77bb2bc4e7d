/* The image has the classes of the builder's JDK, which is one for x86-64. Two constants of its UnixConstants have
 * other values on arm64, so the native methods that receive them translate them. On x86-64 that changes nothing. */
#define _GNU_SOURCE
#include <fcntl.h>
#include <jni.h>

enum { X64_O_DIRECT = 040000, X64_O_NOFOLLOW = 0400000 };

jint Java_sun_nio_fs_UnixNativeDispatcher_open0(JNIEnv *env, jclass type, jlong path, jint flags, jint mode);
jint Java_sun_nio_fs_UnixNativeDispatcher_openat0(JNIEnv *env, jclass type, jint folder, jlong path, jint flags,
                                                  jint mode);

static jint translate(jint flags) {
    jint direct = (flags & X64_O_DIRECT) != 0 ? O_DIRECT : 0;
    jint no_follow = (flags & X64_O_NOFOLLOW) != 0 ? O_NOFOLLOW : 0;
    return (flags & ~(X64_O_DIRECT | X64_O_NOFOLLOW)) | direct | no_follow;
}

jint runtime_Java_sun_nio_fs_UnixNativeDispatcher_open0(JNIEnv *env, jclass type, jlong path, jint flags, jint mode) {
    return Java_sun_nio_fs_UnixNativeDispatcher_open0(env, type, path, translate(flags), mode);
}

jint runtime_Java_sun_nio_fs_UnixNativeDispatcher_openat0(JNIEnv *env, jclass type, jint folder, jlong path, jint flags,
                                                          jint mode) {
    return Java_sun_nio_fs_UnixNativeDispatcher_openat0(env, type, folder, path, translate(flags), mode);
}
