// The tests of what only this SDK has, as one translation unit. The shared scenarios test the rest, through driver.cpp.

#define DOCTEST_CONFIG_IMPLEMENT_WITH_MAIN
#define DOCTEST_CONFIG_SUPER_FAST_ASSERTS
// HotSpot handles SIGSEGV itself.
#define DOCTEST_CONFIG_NO_POSIX_SIGNALS

#include "callbacks_test.cpp"
#include "device_test.cpp"
#include "guides_test.cpp"
#include "saving_test.cpp"
#include "store_test.cpp"
#include "values_test.cpp"
