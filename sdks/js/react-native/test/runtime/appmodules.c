/* Stands in for the library that an app's Gradle build generates. It registers the C++ halves of React Native's own Java
 * modules, by filling a std::function of libc++: four words of storage that begin with a table of virtual functions, and
 * a pointer to that storage. */
#include <unistd.h>

extern void *module_provider[6] __asm__("_ZN8facebook5react33DefaultTurboModuleManagerDelegate18javaModuleProviderE");

void *provide_core_module(void *result, void *name, void *parameters) __asm__(
    "_ZN8facebook5react32FBReactNativeSpec_ModuleProviderERKNSt6__ndk112basic_stringIcNS1_11char_traitsIcEENS1_9allocator"
    "IcEEEERKNS0_15JavaTurboModule10InitParamsE");

enum { JNI_VERSION_1_6 = 0x10006 };

static void nothing(void) {}

static void clone_into(void **from, void **into) { *into = *from; }

static void *call(void *result, void *self, void *name, void *parameters) {
    return provide_core_module(result, name, parameters);
}

static void *virtual_functions[] = {nothing, nothing, nothing, clone_into, nothing, nothing, call};

int JNI_OnLoad(void *vm, void *reserved) {
    module_provider[0] = virtual_functions;
    module_provider[4] = module_provider;
    return JNI_VERSION_1_6;
}

/* Android ends a process without running destructors, and one of React Native's would abort. */
void Java_io_ibid_reactnative_TerminalModule_exitAtOnce(void *env, void *type, int code) { _exit(code); }
