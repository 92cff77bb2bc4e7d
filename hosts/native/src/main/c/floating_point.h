/* Java needs the default floating-point environment: rounding to nearest, no traps, and subnormal numbers. A thread of
 * the app may have another one, and gets it back unchanged, with its flags. A new thread inherits its creator's. */
#ifndef IBID_FLOATING_POINT_H
#define IBID_FLOATING_POINT_H

#include <fenv.h>
#include <stdbool.h>
#include <stdint.h>

typedef struct {
    bool is_replaced;
    /* If the environment is not replaced, this is all that can change. */
    uint32_t mxcsr;
    fenv_t replaced;
} floating_point_state;

#ifdef __x86_64__

/* Saving and loading the whole environment is slow beside a read by id, so the usual case only reads registers. */
enum { EXCEPTION_FLAGS = 0x3f, MXCSR_DEFAULT = 0x1f80 };

#ifdef _WIN32
enum { X87_CONTROL_DEFAULT = 0x27f };
#else
enum { X87_CONTROL_DEFAULT = 0x37f };
#endif

static inline bool has_x87_flags(void) {
    uint16_t status = 0;
    __asm__ volatile("fnstsw %0" : "=m"(status));
    return (status & EXCEPTION_FLAGS) != 0;
}

static inline bool note_if_default(floating_point_state *state) {
    uint16_t control = 0;
    __asm__ volatile("fnstcw %0" : "=m"(control));
    state->mxcsr = __builtin_ia32_stmxcsr();
    return (state->mxcsr & ~(uint32_t)EXCEPTION_FLAGS) == MXCSR_DEFAULT && control == X87_CONTROL_DEFAULT &&
           !has_x87_flags();
}

static inline void restore_flags(const floating_point_state *state) {
    if (__builtin_ia32_stmxcsr() != state->mxcsr) {
        __builtin_ia32_ldmxcsr(state->mxcsr);
    }
    if (has_x87_flags()) {
        __asm__ volatile("fnclex");
    }
}

#else

static inline bool note_if_default(floating_point_state *) { return false; }

static inline void restore_flags(const floating_point_state *) {}

#endif

static inline void enter_default_floating_point(floating_point_state *state) {
    state->is_replaced = !note_if_default(state);
    if (state->is_replaced) {
        fegetenv(&state->replaced);
        fesetenv(FE_DFL_ENV);
#ifdef _WIN32
        __builtin_ia32_ldmxcsr(MXCSR_DEFAULT); /* MinGW's default covers only the x87. */
#endif
    }
}

static inline void restore_floating_point(const floating_point_state *state) {
    if (state->is_replaced) {
        fesetenv(&state->replaced);
    } else {
        restore_flags(state);
    }
}

#endif
