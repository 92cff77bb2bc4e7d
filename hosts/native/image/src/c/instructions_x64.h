/* The part of instructions.c for x86-64. Every processor of level 2 has the instruction for CRC-32C. */
#include <cpuid.h>
#include <immintrin.h>

#define USES(instructions) __attribute__((target("sse4.1," instructions)))
#define USES_AES USES("aes")
#define USES_CLMUL USES("pclmul")

typedef __m128i vector;

bool processor_detect(void) {
    const unsigned level_2 = bit_SSE3 | bit_SSSE3 | bit_SSE4_1 | bit_SSE4_2 | bit_POPCNT | bit_CMPXCHG16B;
    unsigned eax, ebx, ecx, edx;
    if (!__get_cpuid(1, &eax, &ebx, &ecx, &edx) || (ecx & level_2) != level_2)
        return false;
    has_aes = ecx & bit_AES;
    has_clmul = ecx & bit_PCLMUL;
    has_sha = __get_cpuid_count(7, 0, &eax, &ebx, &ecx, &edx) && ebx & bit_SHA;
    return true;
}

static vector load(const void *from) { return _mm_loadu_si128(from); }

static void store(void *to, vector value) { _mm_storeu_si128(to, value); }

static vector to_vector(uint128 value) { return _mm_set_epi64x((int64_t)(value >> 64), (int64_t)value); }

static uint128 to_number(vector value) {
    return (uint128)(uint64_t)_mm_cvtsi128_si64(_mm_srli_si128(value, 8)) << 64 | (uint64_t)_mm_cvtsi128_si64(value);
}

USES("ssse3") static vector reverse_bytes(vector value) {
    return _mm_shuffle_epi8(value, _mm_set_epi8(0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15));
}

USES("ssse3") static vector reverse_bytes_of_words(vector value) {
    return _mm_shuffle_epi8(value, _mm_set_epi8(12, 13, 14, 15, 8, 9, 10, 11, 4, 5, 6, 7, 0, 1, 2, 3));
}

USES_AES static inline void encrypt_lanes(const int32_t *schedule, int rounds, vector *blocks, int lanes) {
    vector key = reverse_bytes_of_words(load(schedule));
#pragma GCC unroll 8
    for (int lane = 0; lane < lanes; lane++)
        blocks[lane] ^= key;
    for (int round = 1; round < rounds; round++) {
        key = reverse_bytes_of_words(load(schedule + 4 * round));
#pragma GCC unroll 8
        for (int lane = 0; lane < lanes; lane++)
            blocks[lane] = _mm_aesenc_si128(blocks[lane], key);
    }
    key = reverse_bytes_of_words(load(schedule + 4 * rounds));
#pragma GCC unroll 8
    for (int lane = 0; lane < lanes; lane++)
        blocks[lane] = _mm_aesenclast_si128(blocks[lane], key);
}

USES_CLMUL static inline uint256 carryless_products(const vector *left, const vector *right, int pairs) {
    vector low = _mm_setzero_si128(), middle = low, high = low;
#pragma GCC unroll 4
    for (int i = 0; i < pairs; i++) {
        low ^= _mm_clmulepi64_si128(left[i], right[i], 0x00);
        middle ^= _mm_clmulepi64_si128(left[i], right[i], 0x01) ^ _mm_clmulepi64_si128(left[i], right[i], 0x10);
        high ^= _mm_clmulepi64_si128(left[i], right[i], 0x11);
    }
    return (uint256){.low = to_number(low ^ _mm_slli_si128(middle, 8)),
                     .high = to_number(high ^ _mm_srli_si128(middle, 8))};
}

/* The instructions take the words of the state as ABEF and CDGH. */
USES("sha") bool instructions_sha256(int32_t *state, const int32_t *round_constants, const uint8_t *block) {
    if (!has_sha)
        return false;
    const vector old_abef = _mm_set_epi32(state[0], state[1], state[4], state[5]);
    const vector old_cdgh = _mm_set_epi32(state[2], state[3], state[6], state[7]);
    vector abef = old_abef, cdgh = old_cdgh, words[16];
#pragma GCC unroll 16
    for (int i = 0; i < 16; i++) {
        if (i < 4) {
            words[i] = reverse_bytes_of_words(load(block + BLOCK_BYTES * i));
        } else {
            vector seven_back = _mm_alignr_epi8(words[i - 1], words[i - 2], 4);
            words[i] = _mm_sha256msg2_epu32(_mm_add_epi32(_mm_sha256msg1_epu32(words[i - 4], words[i - 3]), seven_back),
                                            words[i - 1]);
        }
        vector four_rounds = _mm_add_epi32(words[i], load(round_constants + 4 * i));
        cdgh = _mm_sha256rnds2_epu32(cdgh, abef, four_rounds);
        abef = _mm_sha256rnds2_epu32(abef, cdgh, _mm_srli_si128(four_rounds, 8));
    }
    abef = _mm_add_epi32(abef, old_abef);
    cdgh = _mm_add_epi32(cdgh, old_cdgh);
    store(state, _mm_shuffle_epi32(_mm_unpackhi_epi64(cdgh, abef), _MM_SHUFFLE(0, 1, 2, 3)));
    store(state + 4, _mm_shuffle_epi32(_mm_unpacklo_epi64(cdgh, abef), _MM_SHUFFLE(0, 1, 2, 3)));
    return true;
}

USES("sse4.2") uint32_t instructions_crc32c(uint32_t crc, const uint8_t *data, int length) {
    for (; length >= 8; length -= 8, data += 8) {
        uint64_t word;
        memcpy(&word, data, sizeof word);
        crc = (uint32_t)_mm_crc32_u64(crc, word);
    }
    for (; length > 0; length--)
        crc = _mm_crc32_u8(crc, *data++);
    return crc;
}
