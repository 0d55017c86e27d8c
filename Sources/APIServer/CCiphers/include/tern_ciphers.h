/// The ciphers of encryption at rest: AES from OpenSSL, and secretbox from libsodium.
#ifndef TERN_CIPHERS_H
#define TERN_CIPHERS_H

#include <stddef.h>

typedef enum { TERN_AES_CBC, TERN_AES_GCM, TERN_SECRETBOX } tern_cipher_kind;

/// No cipher adds more than this to a value: a nonce, and padding or a tag.
#define TERN_CIPHER_OVERHEAD 40

typedef struct {
  tern_cipher_kind kind;
  /// 16, 24 or 32 bytes for AES, and 32 for secretbox.
  const unsigned char *key;
  size_t key_length;
  /// What AES-GCM authenticates beside the value. The others ignore it.
  const unsigned char *context;
  size_t context_length;
} tern_cipher;

/// Writes a random nonce and the ciphertext to `out`, which has room for `length + TERN_CIPHER_OVERHEAD`
/// bytes. Returns their length, or -1.
ptrdiff_t tern_cipher_seal(tern_cipher cipher, const unsigned char *in, size_t length, unsigned char *out);

/// Writes the plaintext to `out`, which has room for `length` bytes. Returns its length, or -1.
ptrdiff_t tern_cipher_open(tern_cipher cipher, const unsigned char *in, size_t length, unsigned char *out);

#endif
