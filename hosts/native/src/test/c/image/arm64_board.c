/* A program with this file hides the processor's features HIDDEN from the library, because every processor of qemu has
 * them. It reports on stderr what the library finds. */
#include <stdio.h>
#include <sys/auxv.h>
#include <unistd.h>

unsigned long __getauxval(unsigned long type);

unsigned long getauxval(unsigned long type) {
    unsigned long value = __getauxval(type);
    if (type == AT_HWCAP) {
        value &= ~(unsigned long)(HIDDEN);
        (void)fprintf(stderr, "the library has asked for the features, on pages of %ld bytes\n", sysconf(_SC_PAGESIZE));
    }
    return value;
}
