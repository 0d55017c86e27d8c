// A C interface to the part of RE2 that module Regex uses.
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

typedef struct tern_re2 tern_re2;

typedef enum {
  tern_re2_ok,
  tern_re2_internal,
  tern_re2_escape,
  tern_re2_class,
  tern_re2_range,
  tern_re2_missing_bracket,
  tern_re2_missing_parenthesis,
  tern_re2_unexpected_parenthesis,
  tern_re2_trailing_backslash,
  tern_re2_repeat_argument,
  tern_re2_repeat_count,
  tern_re2_nested_repeat,
  tern_re2_perl_syntax,
  tern_re2_too_large,
} tern_re2_status;

// Compiles a UTF-8 pattern. The result must be freed even if its status is an error.
// `max_memory` bounds the program and the caches that matching builds.
tern_re2 *tern_re2_new(const uint8_t *pattern, size_t length, int64_t max_memory);
// The same for a pattern and texts in Latin-1, where a class is a few byte ranges.
tern_re2 *tern_re2_new_latin1(const uint8_t *pattern, size_t length, int64_t max_memory);
void tern_re2_free(tern_re2 *expression);

tern_re2_status tern_re2_get_status(const tern_re2 *expression);
// The part of the pattern that is at fault. It lives as long as the expression.
const uint8_t *tern_re2_error_text(const tern_re2 *expression, size_t *length);

// Several threads may call these two with the same expression.
bool tern_re2_matches(const tern_re2 *expression, const uint8_t *text, size_t length);
// Finds the leftmost match that begins at `from` or later. The bytes before `from` count for `^` and `\b`.
bool tern_re2_find(const tern_re2 *expression, const uint8_t *text, size_t length,
                   size_t from, size_t *start, size_t *end);

#ifdef __cplusplus
}
#endif
