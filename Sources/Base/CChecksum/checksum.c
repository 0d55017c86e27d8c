#include "checksum.h"

#include <pthread.h>
#include <string.h>

// Swift has no way to name the CRC32 instructions, which is why this one file is C.

static uint32_t table[8][256];
static pthread_once_t once = PTHREAD_ONCE_INIT;

static void fill_table(void) {
  for (uint32_t i = 0; i < 256; i++) {
    uint32_t crc = i;
    for (int bit = 0; bit < 8; bit++) crc = (crc >> 1) ^ (0x82F63B78u & (0u - (crc & 1)));
    table[0][i] = crc;
  }
  for (uint32_t i = 0; i < 256; i++)
    for (int slice = 1; slice < 8; slice++)
      table[slice][i] = (table[slice - 1][i] >> 8) ^ table[0][table[slice - 1][i] & 0xFF];
}

uint32_t tern_crc32c_portable(uint32_t crc, const void *bytes, size_t length) {
  pthread_once(&once, fill_table);
  const uint8_t *p = bytes;
  crc = ~crc;
  while (length >= 8) {
    uint32_t low, high;
    memcpy(&low, p, 4);
    memcpy(&high, p + 4, 4);
    low ^= crc;
    crc = table[7][low & 0xFF] ^ table[6][(low >> 8) & 0xFF] ^ table[5][(low >> 16) & 0xFF] ^
          table[4][low >> 24] ^ table[3][high & 0xFF] ^ table[2][(high >> 8) & 0xFF] ^
          table[1][(high >> 16) & 0xFF] ^ table[0][high >> 24];
    p += 8;
    length -= 8;
  }
  while (length--) crc = (crc >> 8) ^ table[0][(crc ^ *p++) & 0xFF];
  return ~crc;
}

#if defined(__x86_64__)
#include <nmmintrin.h>
#define INSTRUCTION __attribute__((target("sse4.2")))
#define HAS_INSTRUCTION __builtin_cpu_supports("sse4.2")
#define ADD_WORD _mm_crc32_u64
#define ADD_BYTE _mm_crc32_u8
#elif defined(__aarch64__)
// The instructions are optional in ARMv8.0, so the kernel is asked.
#include <sys/auxv.h>
#define INSTRUCTION __attribute__((target("crc")))
#define HAS_INSTRUCTION (getauxval(AT_HWCAP) & HWCAP_CRC32)
#define ADD_WORD(sum, word) __builtin_arm_crc32cd((uint32_t)(sum), word)
#define ADD_BYTE __builtin_arm_crc32cb
#endif

#ifdef INSTRUCTION

// The instruction takes three cycles, but one can start in every cycle. Long input is therefore summed as three
// stripes side by side. The CRC is linear, so a stripe's sum joins the next by being advanced over a stripe of zeros.
enum { STRIPE = 512 };
static uint32_t advanced[4][256];
static pthread_once_t advanced_once = PTHREAD_ONCE_INIT;

INSTRUCTION static void fill_advanced(void) {
  for (int byte = 0; byte < 4; byte++)
    for (uint32_t value = 0; value < 256; value++) {
      uint64_t sum = value << (8 * byte);
      for (int at = 0; at < STRIPE; at += 8) sum = ADD_WORD(sum, 0);
      advanced[byte][value] = (uint32_t)sum;
    }
}

static inline uint64_t advance(uint64_t sum) {
  return advanced[0][sum & 0xFF] ^ advanced[1][(sum >> 8) & 0xFF] ^ advanced[2][(sum >> 16) & 0xFF] ^
         advanced[3][(sum >> 24) & 0xFF];
}

static inline uint64_t word_at(const uint8_t *p) {
  uint64_t word;
  memcpy(&word, p, 8);
  return word;
}

INSTRUCTION static uint32_t by_instruction(uint32_t crc, const void *bytes, size_t length) {
  const uint8_t *p = bytes;
  uint64_t sum = ~crc;
  if (length >= 3 * STRIPE) pthread_once(&advanced_once, fill_advanced);
  for (; length >= 3 * STRIPE; p += 3 * STRIPE, length -= 3 * STRIPE) {
    // The processor's own prefetcher does not follow three stripes, so input that is not cached would be slower.
    for (size_t at = 3 * STRIPE; at < 6 * STRIPE && at < length; at += 64) __builtin_prefetch(p + at);
    uint64_t second = 0, third = 0;
    for (int at = 0; at < STRIPE; at += 8) {
      sum = ADD_WORD(sum, word_at(p + at));
      second = ADD_WORD(second, word_at(p + STRIPE + at));
      third = ADD_WORD(third, word_at(p + 2 * STRIPE + at));
    }
    sum = advance(advance(sum) ^ second) ^ third;
  }
  for (; length >= 8; p += 8, length -= 8) sum = ADD_WORD(sum, word_at(p));
  uint32_t rest = (uint32_t)sum;
  while (length--) rest = ADD_BYTE(rest, *p++);
  return ~rest;
}

#endif

uint32_t tern_crc32c(uint32_t crc, const void *bytes, size_t length) {
#ifdef INSTRUCTION
  if (HAS_INSTRUCTION) return by_instruction(crc, bytes, length);
#endif
  return tern_crc32c_portable(crc, bytes, length);
}
