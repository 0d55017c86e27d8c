/* A gzip writer for speed: greedy matching, and one dynamic Huffman code for each block (RFC 1951, RFC 1952).
 *
 * The items of a list repeat each other except for short values. zlib's fastest level takes several times as long
 * for them as the API server takes to encode them, because it compares and copies byte by byte. This writer compares
 * eight bytes at a time, and first tries the distance of its last match: after a pod's UID, the text usually goes on
 * as it did one pod earlier. */
#include "CZlib.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <zlib.h>

enum {
  WINDOW = 1 << 15, MIN_MATCH = 6, MAX_MATCH = 258, HASH_BITS = 14, BLOCK_TOKENS = 1 << 14,
  END_OF_BLOCK = 256, LITERAL_CODES = 286, DISTANCE_CODES = 30, MAX_CODE_BITS = 15,
  /* A token that waits takes at most 6 bytes, and a new byte at most 2. The rest is for the blocks' headers. */
  MAX_OUTPUT = BLOCK_TOKENS * 6 + TERN_GZIP_PIECE * 2 + 4096,
};

/* With a distance of 0, `length` is a literal byte. */
typedef struct { uint16_t length, distance; } token;

typedef struct { uint16_t bits; uint8_t length; } code;

/* A length or a distance as RFC 1951, 3.2.5 writes it. */
typedef struct { unsigned symbol, extra, extra_bits; } ranged;

/* Fewer than 8 bits wait between calls of `put`. */
typedef struct { uint8_t *next; uint64_t waiting; unsigned count; } bit_writer;

struct tern_gzip {
  /* Of all input, modulo 2^32. */
  uint32_t size, checksum;
  int has_header;
  size_t history, last_distance, token_count;
  bit_writer writer;
  /* The last offset in the input of each hash. It is only a hint: each match is compared. */
  uint32_t offsets[1 << HASH_BITS];
  token tokens[BLOCK_TOKENS];
  /* `history` bytes of earlier input, and then the piece. */
  uint8_t text[WINDOW + TERN_GZIP_PIECE];
  uint8_t output[MAX_OUTPUT];
};

_Static_assert(__BYTE_ORDER__ == __ORDER_LITTLE_ENDIAN__, "words are read and written in the machine's order");

static inline uint64_t word(const uint8_t *bytes) {
  uint64_t value;
  memcpy(&value, bytes, 8);
  return value;
}

/* At most 32 bits. */
static inline void put(bit_writer *writer, uint64_t bits, unsigned count) {
  writer->waiting |= bits << writer->count;
  writer->count += count;
  memcpy(writer->next, &writer->waiting, 8);
  writer->next += writer->count / 8;
  writer->waiting >>= writer->count & ~7u;
  writer->count &= 7;
}

static unsigned reversed(unsigned bits, unsigned count) {
  return __builtin_bitreverse16((uint16_t)bits) >> (16 - count);
}

/* Each doubling of the value has 2^`precision` symbols. */
static inline ranged in_range(unsigned value, unsigned precision, unsigned first) {
  if (value < 2u << precision) return (ranged){first + value, 0, 0};
  unsigned bits = 31 - (unsigned)__builtin_clz(value) - precision;
  return (ranged){first + (bits << precision) + (value >> bits), value & ((1u << bits) - 1), bits};
}

static inline ranged length_of(token match) {
  return match.length == MAX_MATCH ? (ranged){285, 0, 0} : in_range(match.length - 3u, 2, 257);
}

static inline ranged distance_of(token match) { return in_range(match.distance - 1u, 1, 0); }

static int ascending(const void *one, const void *other) {
  return (*(const uint32_t *)one > *(const uint32_t *)other) - (*(const uint32_t *)one < *(const uint32_t *)other);
}

/* Huffman's algorithm with two queues, for at least two leaves in ascending order. Returns the greatest depth. */
static unsigned depths_of(const uint32_t *leaves, unsigned count, unsigned *depths) {
  uint32_t weights[2 * LITERAL_CODES];
  unsigned parents[2 * LITERAL_CODES], leaf = 0, inner = count, root = 2 * count - 2;
  memcpy(weights, leaves, count * sizeof *leaves);
  for (unsigned node = count; node <= root; node++) {
    weights[node] = 0;
    for (int side = 0; side < 2; side++) {
      unsigned child = leaf < count && (inner == node || weights[leaf] <= weights[inner]) ? leaf++ : inner++;
      weights[node] += weights[child];
      parents[child] = node;
    }
  }
  unsigned greatest = depths[root] = 0;
  for (unsigned node = root; node-- > 0;) {
    depths[node] = depths[parents[node]] + 1;
    if (depths[node] > greatest) greatest = depths[node];
  }
  return greatest;
}

/* The canonical code (RFC 1951, 3.2.2). The first two symbols always get one, since a code needs two. */
static void make_codes(const uint32_t *uses, unsigned symbols, code *codes) {
  uint32_t sorted[LITERAL_CODES], weights[LITERAL_CODES];
  unsigned depths[2 * LITERAL_CODES], count = 0;
  for (unsigned symbol = 0; symbol < symbols; symbol++) {
    codes[symbol] = (code){0, 0};
    if (uses[symbol] > 0 || symbol < 2) sorted[count++] = uses[symbol] << 9 | symbol;
  }
  qsort(sorted, count, sizeof *sorted, ascending);
  /* Weights that are closer to each other make a flatter tree. */
  unsigned shift = 0;
  do {
    for (unsigned leaf = 0; leaf < count; leaf++) weights[leaf] = (sorted[leaf] >> 9 >> shift) + 1;
    shift++;
  } while (depths_of(weights, count, depths) > MAX_CODE_BITS);
  for (unsigned leaf = 0; leaf < count; leaf++) codes[sorted[leaf] & 511].length = (uint8_t)depths[leaf];
  unsigned next = 0;
  for (unsigned length = 1; length <= MAX_CODE_BITS; length++, next <<= 1) {
    for (unsigned symbol = 0; symbol < symbols; symbol++) {
      if (codes[symbol].length == length) codes[symbol].bits = (uint16_t)reversed(next++, length);
    }
  }
}

static inline void put_ranged(bit_writer *writer, const code *codes, ranged value) {
  code first = codes[value.symbol];
  put(writer, first.bits | (uint64_t)value.extra << first.length, first.length + value.extra_bits);
}

static void write_block(tern_gzip *gzip, int is_last) {
  uint32_t uses[LITERAL_CODES + DISTANCE_CODES] = {[END_OF_BLOCK] = 1};
  const token *end = gzip->tokens + gzip->token_count;
  for (const token *each = gzip->tokens; each < end; each++) {
    uses[each->distance == 0 ? each->length : length_of(*each).symbol]++;
    if (each->distance > 0) uses[LITERAL_CODES + distance_of(*each).symbol]++;
  }
  code codes[LITERAL_CODES + DISTANCE_CODES];
  make_codes(uses, LITERAL_CODES, codes);
  make_codes(uses + LITERAL_CODES, DISTANCE_CODES, codes + LITERAL_CODES);
  bit_writer writer = gzip->writer;
  put(&writer, (is_last != 0) | 2 << 1 | (LITERAL_CODES - 257) << 3 | (DISTANCE_CODES - 1) << 8 | 15 << 13, 17);
  /* The codes' lengths take four bits each. The three symbols for repeating them come first, and are not used. */
  for (int symbol = 0; symbol < 19; symbol++) put(&writer, symbol < 3 ? 0 : 4, 3);
  for (int symbol = 0; symbol < LITERAL_CODES + DISTANCE_CODES; symbol++) {
    put(&writer, reversed(codes[symbol].length, 4), 4);
  }
  for (const token *each = gzip->tokens; each < end; each++) {
    if (each->distance == 0) {
      put(&writer, codes[each->length].bits, codes[each->length].length);
    } else {
      put_ranged(&writer, codes, length_of(*each));
      put_ranged(&writer, codes + LITERAL_CODES, distance_of(*each));
    }
  }
  put(&writer, codes[END_OF_BLOCK].bits, codes[END_OF_BLOCK].length);
  gzip->writer = writer;
  gzip->token_count = 0;
}

static inline void add_token(tern_gzip *gzip, size_t length, size_t distance) {
  if (gzip->token_count == BLOCK_TOKENS) write_block(gzip, 0);
  gzip->tokens[gzip->token_count++] = (token){(uint16_t)length, (uint16_t)distance};
}

/* Of the first MIN_MATCH bytes. */
static inline uint32_t hash(const uint8_t *bytes) {
  return (uint32_t)((word(bytes) << 16) * 0x9E3779B185EBCA87u >> (64 - HASH_BITS));
}

/* How many bytes from `at` on repeat those `distance` earlier, or 0 if too few do. Eight bytes remain before `end`. */
static inline size_t repeated(const uint8_t *text, size_t at, size_t end, size_t distance) {
  if (distance == 0 || distance > WINDOW || distance > at) return 0;
  size_t length = 0;
  for (; at + length + 8 <= end; length += 8) {
    uint64_t difference = word(text + at + length) ^ word(text + at + length - distance);
    if (difference == 0) continue;
    length += (size_t)__builtin_ctzll(difference) / 8;
    break;
  }
  return length < MIN_MATCH ? 0 : length;
}

/* Turns the text from `history` up to `end` into tokens. */
static void find_matches(tern_gzip *gzip, size_t end) {
  const uint8_t *text = gzip->text;
  const uint32_t base = gzip->size - (uint32_t)gzip->history;
  size_t at = gzip->history, literals = at;
  while (at + 8 <= end) {
    uint32_t *offset = &gzip->offsets[hash(text + at)];
    size_t distance = gzip->last_distance, length = repeated(text, at, end, distance);
    if (length < 32) {
      size_t other = (uint32_t)(base + at - *offset), other_length = repeated(text, at, end, other);
      if (other_length > length) distance = other, length = other_length;
    }
    *offset = base + (uint32_t)at;
    if (length == 0) {
      at++;
      continue;
    }
    /* Only some offsets within a match are recorded, so a match may be found after its start. */
    for (size_t inner = at + 8; inner + 8 <= at + length; inner += 8) {
      gzip->offsets[hash(text + inner)] = base + (uint32_t)inner;
    }
    while (at > literals && at > distance && text[at - 1] == text[at - 1 - distance]) at--, length++;
    while (literals < at) add_token(gzip, text[literals++], 0);
    if (length >= 32) gzip->last_distance = distance;
    literals = at += length;
    while (length > 0) {
      size_t part = length <= MAX_MATCH ? length : length < MAX_MATCH + MIN_MATCH ? length - MIN_MATCH : MAX_MATCH;
      add_token(gzip, part, distance);
      length -= part;
    }
  }
  while (literals < end) add_token(gzip, text[literals++], 0);
}

tern_gzip *tern_gzip_new(void) { return calloc(1, sizeof(tern_gzip)); }

void tern_gzip_free(tern_gzip *gzip) { free(gzip); }

const unsigned char *tern_gzip_add(tern_gzip *gzip, const void *bytes, size_t length, int is_last, size_t *count) {
  if (length > TERN_GZIP_PIECE) abort();
  bit_writer *writer = &gzip->writer;
  writer->next = gzip->output;
  if (!gzip->has_header) {
    /* Deflate, without a name or a time, by the fastest method, on Unix. */
    put(writer, 0x088B1F, 32);
    put(writer, 0, 32);
    put(writer, 0x0304, 16);
    gzip->has_header = 1;
  }
  if (length > 0) {
    if (gzip->history + length > sizeof gzip->text) {
      memmove(gzip->text, gzip->text + gzip->history - WINDOW, WINDOW);
      gzip->history = WINDOW;
    }
    memcpy(gzip->text + gzip->history, bytes, length);
    find_matches(gzip, gzip->history + length);
    gzip->history += length;
    gzip->size += (uint32_t)length;
    gzip->checksum = (uint32_t)crc32_z(gzip->checksum, bytes, length);
  }
  if (is_last) {
    write_block(gzip, 1);
    put(writer, 0, -writer->count & 7);
    put(writer, gzip->checksum, 32);
    put(writer, gzip->size, 32);
  }
  *count = (size_t)(writer->next - gzip->output);
  /* `put` stores eight bytes at a time. The arrays share one allocation, so no sanitizer would see an overrun. */
  if (*count + 8 > MAX_OUTPUT) abort();
  return gzip->output;
}
