#include "CRE2.h"

#include <re2/re2.h>

struct tern_re2 : RE2 {
  using RE2::RE2;
};

// Swift's empty buffers may have no address, and the offsets of a match are computed from one.
static re2::StringPiece view(const uint8_t *bytes, size_t length) {
  return re2::StringPiece(bytes ? reinterpret_cast<const char *>(bytes) : "", length);
}

static tern_re2 *compile(re2::StringPiece pattern, int64_t max_memory, RE2::Options::Encoding encoding) {
  RE2::Options options;
  options.set_encoding(encoding);
  options.set_log_errors(false);
  options.set_never_capture(true);
  options.set_max_mem(max_memory);
  return new tern_re2(pattern, options);
}

tern_re2 *tern_re2_new(const uint8_t *pattern, size_t length, int64_t max_memory) {
  return compile(view(pattern, length), max_memory, RE2::Options::EncodingUTF8);
}

tern_re2 *tern_re2_new_latin1(const uint8_t *pattern, size_t length, int64_t max_memory) {
  return compile(view(pattern, length), max_memory, RE2::Options::EncodingLatin1);
}

void tern_re2_free(tern_re2 *expression) { delete expression; }

tern_re2_status tern_re2_get_status(const tern_re2 *expression) {
  switch (expression->error_code()) {
    case RE2::NoError: return tern_re2_ok;
    case RE2::ErrorBadEscape: return tern_re2_escape;
    case RE2::ErrorBadCharClass: return tern_re2_class;
    case RE2::ErrorBadCharRange: return tern_re2_range;
    case RE2::ErrorMissingBracket: return tern_re2_missing_bracket;
    case RE2::ErrorMissingParen: return tern_re2_missing_parenthesis;
    case RE2::ErrorUnexpectedParen: return tern_re2_unexpected_parenthesis;
    case RE2::ErrorTrailingBackslash: return tern_re2_trailing_backslash;
    case RE2::ErrorRepeatArgument: return tern_re2_repeat_argument;
    case RE2::ErrorRepeatSize: return tern_re2_repeat_count;
    case RE2::ErrorRepeatOp: return tern_re2_nested_repeat;
    case RE2::ErrorBadPerlOp: return tern_re2_perl_syntax;
    case RE2::ErrorPatternTooLarge: return tern_re2_too_large;
    default: return tern_re2_internal;
  }
}

const uint8_t *tern_re2_error_text(const tern_re2 *expression, size_t *length) {
  *length = expression->error_arg().size();
  return reinterpret_cast<const uint8_t *>(expression->error_arg().data());
}

bool tern_re2_matches(const tern_re2 *expression, const uint8_t *text, size_t length) {
  return expression->Match(view(text, length), 0, length, RE2::UNANCHORED, nullptr, 0);
}

bool tern_re2_find(const tern_re2 *expression, const uint8_t *text, size_t length, size_t from, size_t *start,
                   size_t *end) {
  re2::StringPiece whole = view(text, length), match;
  if (!expression->Match(whole, from, length, RE2::UNANCHORED, &match, 1)) return false;
  *start = static_cast<size_t>(match.data() - whole.data());
  *end = *start + match.size();
  return true;
}
