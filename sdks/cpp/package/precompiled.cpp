// The source of libibid-cpp.a.

#if defined(__linux__) && __GNUC__ >= 14
#include <cxxabi.h>
#include <exception>

extern "C" {
[[noreturn, gnu::used]] static void ibid_call_terminate(void *exception) noexcept {
    if (exception != nullptr) {
        abi::__cxa_begin_catch(exception); // so that the terminate handler can print it
    }
    std::terminate();
}
}

// Since version 14, GCC calls this function when an exception leaves a noexcept function. The libstdc++ of Debian 12
// lacks it. The alias is local: a global one would pull this object into an app that compiles the SDK's source itself.
asm(".set __cxa_call_terminate, ibid_call_terminate");
#endif

#include "../src/all.cpp"
