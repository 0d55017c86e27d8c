/// gzip (RFC 1952). zlib reads it, through functions that Swift can call: its own entry points are macros.
#ifndef TERN_CZLIB_H
#define TERN_CZLIB_H

#include <stddef.h>

typedef struct tern_gzip tern_gzip;
enum { TERN_GZIP_PIECE = 1 << 16 };

/// NULL without memory.
tern_gzip *tern_gzip_new(void);
void tern_gzip_free(tern_gzip *gzip);
/// Compresses at most TERN_GZIP_PIECE bytes. Returns `count` bytes of output, which are valid until the next call.
/// Output lags behind the input until `is_last`, after which nothing more may be added.
const unsigned char *tern_gzip_add(tern_gzip *gzip, const void *bytes, size_t length, int is_last, size_t *count);

typedef struct tern_zlib tern_zlib;

/// Takes gzip or zlib streams.
tern_zlib *tern_gunzip_new(void);
void tern_zlib_free(tern_zlib *stream);
/// What to do next works on; the bytes must live until it is all taken.
void tern_zlib_input(tern_zlib *stream, const void *bytes, size_t length);
enum { TERN_ZLIB_MORE = 0, TERN_ZLIB_END = 1, TERN_ZLIB_FAILED = -1 };
/// Fills `out` as far as it can; `count` is what was written. MORE with a full `out`: call again.
int tern_gunzip_next(tern_zlib *stream, void *out, size_t capacity, size_t *count);
/// After END: if input is left, prepares to read it as the next member (RFC 1952, 2.2) and returns 1.
int tern_gunzip_next_member(tern_zlib *stream);

#endif
