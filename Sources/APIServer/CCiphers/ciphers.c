#include "tern_ciphers.h"

#include <limits.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/rand.h>
#include <pthread.h>
#include <sodium.h>
#include <stdbool.h>

enum { TAG_LENGTH = 16 };

static size_t nonce_length(tern_cipher_kind kind) {
  return kind == TERN_AES_CBC ? 16 : kind == TERN_AES_GCM ? 12 : crypto_secretbox_NONCEBYTES;
}

/// By mode and key length. With `EVP_aes_256_gcm()` and its like, OpenSSL looks the cipher up for each value.
static EVP_CIPHER *fetched[2][3];

static void fetch_ciphers(void) {
  static const char *const names[2][3] = {
    {"AES-128-CBC", "AES-192-CBC", "AES-256-CBC"}, {"AES-128-GCM", "AES-192-GCM", "AES-256-GCM"}};
  for (int mode = 0; mode < 2; mode++) {
    for (int size = 0; size < 3; size++) fetched[mode][size] = EVP_CIPHER_fetch(NULL, names[mode][size], NULL);
  }
  ERR_clear_error();
}

static const EVP_CIPHER *aes(tern_cipher cipher) {
  static pthread_once_t once = PTHREAD_ONCE_INIT;
  pthread_once(&once, fetch_ciphers);
  bool is_gcm = cipher.kind == TERN_AES_GCM;
  switch (cipher.key_length) {
  case 16: return fetched[is_gcm][0];
  case 24: return fetched[is_gcm][1];
  case 32: return fetched[is_gcm][2];
  default: return NULL;
  }
}

/// GCM's tag follows the ciphertext. When opening, `length` does not count it.
static ptrdiff_t run_aes(
  tern_cipher cipher, bool seals, const unsigned char *nonce, const unsigned char *in, size_t length,
  unsigned char *out) {
  bool is_gcm = cipher.kind == TERN_AES_GCM;
  int written = 0, last = 0, unused = 0;
  EVP_CIPHER_CTX *state = EVP_CIPHER_CTX_new();
  bool ok = state && aes(cipher) && length < INT_MAX - TERN_CIPHER_OVERHEAD && cipher.context_length < INT_MAX
    && EVP_CipherInit_ex(state, aes(cipher), NULL, cipher.key, nonce, seals) == 1;
  if (ok && is_gcm) ok = EVP_CipherUpdate(state, NULL, &unused, cipher.context, (int)cipher.context_length) == 1;
  if (ok && length > 0) ok = EVP_CipherUpdate(state, out, &written, in, (int)length) == 1;
  if (ok && is_gcm && !seals) {
    ok = EVP_CIPHER_CTX_ctrl(state, EVP_CTRL_GCM_SET_TAG, TAG_LENGTH, (void *)(in + length)) == 1;
  }
  ok = ok && EVP_CipherFinal_ex(state, out + written, &last) == 1;
  ptrdiff_t total = written + last;
  if (ok && is_gcm && seals) {
    ok = EVP_CIPHER_CTX_ctrl(state, EVP_CTRL_GCM_GET_TAG, TAG_LENGTH, out + total) == 1;
    total += TAG_LENGTH;
  }
  EVP_CIPHER_CTX_free(state);
  // A stale entry would be taken for an error of the next TLS call on this thread.
  if (!ok) ERR_clear_error();
  return ok ? total : -1;
}

static bool can_use_secretbox(tern_cipher cipher) {
  return cipher.key_length == crypto_secretbox_KEYBYTES && sodium_init() >= 0;
}

ptrdiff_t tern_cipher_seal(tern_cipher cipher, const unsigned char *in, size_t length, unsigned char *out) {
  size_t nonce = nonce_length(cipher.kind);
  if (RAND_bytes(out, (int)nonce) != 1) return -1;
  if (cipher.kind == TERN_SECRETBOX) {
    bool ok = can_use_secretbox(cipher) && crypto_secretbox_easy(out + nonce, in, length, out, cipher.key) == 0;
    return ok ? (ptrdiff_t)(nonce + TAG_LENGTH + length) : -1;
  }
  ptrdiff_t written = run_aes(cipher, true, out, in, length, out + nonce);
  return written < 0 ? -1 : (ptrdiff_t)nonce + written;
}

ptrdiff_t tern_cipher_open(tern_cipher cipher, const unsigned char *in, size_t length, unsigned char *out) {
  size_t nonce = nonce_length(cipher.kind);
  // The shortest value has a tag, or one block of the same length.
  if (length < nonce + TAG_LENGTH) return -1;
  length -= nonce;
  if (cipher.kind == TERN_SECRETBOX) {
    bool ok = can_use_secretbox(cipher) && crypto_secretbox_open_easy(out, in + nonce, length, in, cipher.key) == 0;
    return ok ? (ptrdiff_t)(length - TAG_LENGTH) : -1;
  }
  return run_aes(cipher, false, in, in + nonce, cipher.kind == TERN_AES_GCM ? length - TAG_LENGTH : length, out);
}
