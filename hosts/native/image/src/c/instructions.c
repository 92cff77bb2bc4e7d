/* The processor's instructions for AES, GHASH, SHA-256 and CRC-32C, which the class Instructions puts into the JDK's
 * algorithms.
 *
 * The builder uses such instructions only if every processor has them. The functions for the first three return false
 * on a processor without theirs, and the JDK's Java code runs instead. The arguments are the JDK's own fields. */
#include <stddef.h>
#include <string.h>

#include "image.h"

enum { BLOCK_BYTES = 16, AES_LANES = 8, GHASH_LANES = 4 };

__extension__ typedef unsigned __int128 uint128;

typedef struct {
    uint128 low, high;
} uint256;

static bool has_aes, has_clmul, has_sha;

/* Each header defines processor_detect, a vector of two 64-bit numbers with its conversions, and these functions:
 * - encrypt_lanes encrypts several blocks side by side, because one round of AES takes several cycles.
 * - carryless_products returns the sum of the products of pairs of polynomials.
 * - instructions_sha256 compresses one block of 64 bytes into the state, which has the words A to H.
 * - instructions_crc32c adds bytes to a checksum. */
#ifdef __aarch64__
#include "instructions_arm64.h"
#else
#include "instructions_x64.h"
#endif

/* --- AES. The schedule has four big-endian words for each round, and four before the first. --- */

USES_AES bool instructions_aes_block(const int32_t *schedule, int rounds, const uint8_t *in, uint8_t *out) {
    if (!has_aes)
        return false;
    vector block = load(in);
    encrypt_lanes(schedule, rounds, &block, 1);
    store(out, block);
    return true;
}

/* Counter mode over whole blocks. Advances the big-endian counter. */
USES_AES
bool instructions_aes_counter(const int32_t *schedule, int rounds, uint8_t *counter, const uint8_t *in, uint8_t *out,
                              int blocks) {
    if (!has_aes)
        return false;
    uint128 first = to_number(reverse_bytes(load(counter)));
    for (int done = 0; done < blocks; done += AES_LANES) {
        vector stream[AES_LANES];
#pragma GCC unroll 8
        for (int lane = 0; lane < AES_LANES; lane++)
            stream[lane] = reverse_bytes(to_vector(first + (unsigned)(done + lane)));
        encrypt_lanes(schedule, rounds, stream, AES_LANES);
        for (int lane = 0; lane < AES_LANES && done + lane < blocks; lane++, in += BLOCK_BYTES, out += BLOCK_BYTES) {
            store(out, load(in) ^ stream[lane]);
        }
    }
    store(counter, reverse_bytes(to_vector(first + (unsigned)blocks)));
    return true;
}

/* --- GHASH. A block that is read as a big-endian number has the coefficient of x^0 in its highest bit. --- */

/* Returns the sum of the products of the pairs, modulo x^128 + x^7 + x^2 + x + 1. */
USES_CLMUL static inline vector sum_of_products(const vector *left, const vector *right, int pairs) {
    uint256 sum = carryless_products(left, right, pairs);
    uint128 excess = sum.low, rest = sum.high;
    /* The product of two reflected numbers has 255 bits, and lies one place too far right. */
    rest = rest << 1 | excess >> 127;
    excess <<= 1;
    /* x^128 equals 1 + x + x^2 + x^7, and multiplying by x shifts right. The bits that this shifts out are excess
     * again. */
    excess ^= excess << 127 ^ excess << 126 ^ excess << 121;
    return to_vector(rest ^ excess ^ excess >> 1 ^ excess >> 2 ^ excess >> 7);
}

/* The state and the key are two numbers each, of which the first is the high half. */
USES_CLMUL bool instructions_ghash(int64_t *state, const int64_t *key, const uint8_t *data, int blocks) {
    if (!has_clmul)
        return false;
    vector hash = {state[1], state[0]}, factor = {key[1], key[0]};
    if (blocks >= 2 * GHASH_LANES) {
        vector powers[GHASH_LANES] = {[GHASH_LANES - 1] = factor};
        for (int lane = GHASH_LANES - 2; lane >= 0; lane--)
            powers[lane] = sum_of_products(&powers[lane + 1], &factor, 1);
        for (; blocks >= GHASH_LANES; blocks -= GHASH_LANES) {
            vector terms[GHASH_LANES];
#pragma GCC unroll 4
            for (int lane = 0; lane < GHASH_LANES; lane++, data += BLOCK_BYTES)
                terms[lane] = reverse_bytes(load(data));
            terms[0] ^= hash;
            hash = sum_of_products(terms, powers, GHASH_LANES);
        }
    }
    for (; blocks > 0; blocks--, data += BLOCK_BYTES) {
        hash ^= reverse_bytes(load(data));
        hash = sum_of_products(&hash, &factor, 1);
    }
    state[0] = hash[1];
    state[1] = hash[0];
    return true;
}
