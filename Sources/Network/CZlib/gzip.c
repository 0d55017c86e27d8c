// Writes gzip with ISA-L. Even zlib's fastest level takes longer for a list than encoding it does.
#include "CZlib.h"

#include <isa-l/igzip_lib.h>
#include <stdlib.h>

struct tern_gzip {
  struct isal_zstream stream;
  unsigned char *output;
  size_t capacity;
  uint8_t tables[ISAL_DEF_LVL1_MEDIUM];
};

tern_gzip *tern_gzip_new(void) {
  tern_gzip *gzip = malloc(sizeof *gzip);
  if (!gzip) return NULL;
  gzip->output = NULL;
  gzip->capacity = 0;
  isal_deflate_init(&gzip->stream);
  gzip->stream.gzip_flag = IGZIP_GZIP;
  gzip->stream.level = 1;
  gzip->stream.level_buf = gzip->tables;
  gzip->stream.level_buf_size = sizeof gzip->tables;
  return gzip;
}

void tern_gzip_free(tern_gzip *gzip) {
  if (gzip) free(gzip->output);
  free(gzip);
}

const unsigned char *tern_gzip_add(tern_gzip *gzip, const void *bytes, size_t length, int is_last, size_t *count) {
  struct isal_zstream *stream = &gzip->stream;
  static uint8_t nothing;
  stream->next_in = length ? (uint8_t *)bytes : &nothing;
  stream->avail_in = (uint32_t)length;
  stream->end_of_stream = is_last != 0;
  *count = 0;
  do {
    // Output lags behind the input, so a short piece can release a whole block.
    if (gzip->capacity - *count < TERN_GZIP_PIECE / 4) {
      gzip->capacity += TERN_GZIP_PIECE;
      gzip->output = realloc(gzip->output, gzip->capacity);
      if (!gzip->output) abort();
    }
    stream->next_out = gzip->output + *count;
    stream->avail_out = (uint32_t)(gzip->capacity - *count);
    // It fails only for invalid settings.
    if (isal_deflate(stream) != COMP_OK) abort();
    *count = gzip->capacity - stream->avail_out;
  } while (is_last ? stream->internal_state.state != ZSTATE_END : stream->avail_in > 0 || stream->avail_out == 0);
  return gzip->output;
}
