/* The part of instructions.c for arm64. All of its instructions are optional in ARMv8.0, and a Raspberry Pi 4 has only
 * those for CRC-32C. */
#include <arm_acle.h>
#include <arm_neon.h>
#include <sys/auxv.h>

#define USES(extension) __attribute__((target("+" extension)))
#define USES_AES USES("crypto")
#define USES_CLMUL USES("crypto")

#define CRC32C_POLYNOMIAL 0x82f63b78u

typedef int64x2_t vector;

static bool has_crc;

/* The checksum of each byte, for a processor without the instruction. */
static uint32_t crc_table[256];

static void fill_crc_table(void) {
    for (uint32_t byte = 0; byte < 256; byte++) {
        uint32_t crc = byte;
        for (int bit = 0; bit < 8; bit++)
            crc = crc >> 1 ^ ((crc & 1) != 0 ? CRC32C_POLYNOMIAL : 0);
        crc_table[byte] = crc;
    }
}

bool processor_detect(void) {
    unsigned long features = getauxval(AT_HWCAP);
    has_aes = features & HWCAP_AES;
    has_clmul = features & HWCAP_PMULL;
    has_sha = features & HWCAP_SHA2;
    has_crc = features & HWCAP_CRC32;
    if (!has_crc)
        fill_crc_table();
    return true;
}

static vector load(const void *from) { return (vector)vld1q_u8(from); }

static uint8x16_t load_swapped_words(const void *from) { return vrev32q_u8(vld1q_u8(from)); }

static void store(void *to, vector value) { vst1q_u8(to, (uint8x16_t)value); }

static vector to_vector(uint128 value) { return (vector){(int64_t)value, (int64_t)(value >> 64)}; }

static uint128 to_number(vector value) { return (uint128)(uint64_t)value[1] << 64 | (uint64_t)value[0]; }

static vector swap_halves(vector value) { return vextq_s64(value, value, 1); }

static vector reverse_bytes(vector value) { return swap_halves((vector)vrev64q_u8((uint8x16_t)value)); }

/* AESE adds its key before the round, so the last key is left over. */
USES_AES static inline void encrypt_lanes(const int32_t *schedule, int rounds, vector *blocks, int lanes) {
    for (int round = 0; round < rounds - 1; round++) {
        uint8x16_t key = load_swapped_words(schedule + 4 * round);
#pragma GCC unroll 8
        for (int lane = 0; lane < lanes; lane++)
            blocks[lane] = (vector)vaesmcq_u8(vaeseq_u8((uint8x16_t)blocks[lane], key));
    }
    uint8x16_t key = load_swapped_words(schedule + 4 * (rounds - 1));
    uint8x16_t last_key = load_swapped_words(schedule + 4 * rounds);
#pragma GCC unroll 8
    for (int lane = 0; lane < lanes; lane++)
        blocks[lane] = (vector)(vaeseq_u8((uint8x16_t)blocks[lane], key) ^ last_key);
}

USES_CLMUL static inline vector multiply_low_halves(vector left, vector right) {
    return vreinterpretq_s64_p128(vmull_p64((poly64_t)left[0], (poly64_t)right[0]));
}

USES_CLMUL static inline vector multiply_high_halves(vector left, vector right) {
    return vreinterpretq_s64_p128(vmull_high_p64((poly64x2_t)left, (poly64x2_t)right));
}

USES_CLMUL static inline uint256 carryless_products(const vector *left, const vector *right, int pairs) {
    vector low = {0, 0}, middle = low, high = low;
#pragma GCC unroll 4
    for (int i = 0; i < pairs; i++) {
        vector swapped = swap_halves(right[i]);
        low ^= multiply_low_halves(left[i], right[i]);
        middle ^= multiply_low_halves(left[i], swapped) ^ multiply_high_halves(left[i], swapped);
        high ^= multiply_high_halves(left[i], right[i]);
    }
    return (uint256){.low = to_number(low) ^ to_number(middle) << 64,
                     .high = to_number(high) ^ to_number(middle) >> 64};
}

USES("crypto") bool instructions_sha256(uint32_t *state, const uint32_t *round_constants, const uint8_t *block) {
    if (!has_sha)
        return false;
    uint32x4_t abcd = vld1q_u32(state), efgh = vld1q_u32(state + 4), words[16];
#pragma GCC unroll 16
    for (int i = 0; i < 16; i++) {
        words[i] = i < 4 ? (uint32x4_t)load_swapped_words(block + BLOCK_BYTES * i)
                         : vsha256su1q_u32(vsha256su0q_u32(words[i - 4], words[i - 3]), words[i - 2], words[i - 1]);
        uint32x4_t four_rounds = words[i] + vld1q_u32(round_constants + 4 * i), old_abcd = abcd;
        abcd = vsha256hq_u32(abcd, efgh, four_rounds);
        efgh = vsha256h2q_u32(efgh, old_abcd, four_rounds);
    }
    vst1q_u32(state, vld1q_u32(state) + abcd);
    vst1q_u32(state + 4, vld1q_u32(state + 4) + efgh);
    return true;
}

USES("crc") static uint32_t crc_by_instruction(uint32_t crc, const uint8_t *data, int length) {
    for (; length >= 8; length -= 8, data += 8) {
        uint64_t word;
        memcpy(&word, data, sizeof word);
        crc = __crc32cd(crc, word);
    }
    for (; length > 0; length--)
        crc = __crc32cb(crc, *data++);
    return crc;
}

uint32_t instructions_crc32c(uint32_t crc, const uint8_t *data, int length) {
    if (has_crc)
        return crc_by_instruction(crc, data, length);
    for (; length > 0; length--)
        crc = crc >> 8 ^ crc_table[(crc ^ *data++) & 0xff];
    return crc;
}
