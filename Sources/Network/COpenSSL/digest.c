#include "COpenSSL.h"

#include <openssl/err.h>
#include <openssl/evp.h>

EVP_MD_CTX *tern_sha256_new(void) {
  EVP_MD_CTX *state = EVP_MD_CTX_new();
  if (state != NULL && EVP_DigestInit_ex(state, EVP_sha256(), NULL) == 1) return state;
  EVP_MD_CTX_free(state);
  return NULL;
}

int tern_sha256_update(EVP_MD_CTX *state, const void *bytes, size_t length) {
  return EVP_DigestUpdate(state, bytes, length) == 1;
}

int tern_sha256_finish(const EVP_MD_CTX *state, unsigned char out[32]) {
  EVP_MD_CTX *copy = EVP_MD_CTX_new();
  int ok = copy != NULL && EVP_MD_CTX_copy_ex(copy, state) == 1 && EVP_DigestFinal_ex(copy, out, NULL) == 1;
  EVP_MD_CTX_free(copy);
  return ok;
}

void tern_sha256_free(EVP_MD_CTX *state) { EVP_MD_CTX_free(state); }

int tern_md5(const void *bytes, size_t length, unsigned char out[16]) {
  if (EVP_Q_digest(NULL, "MD5", "-fips", bytes, length, out, NULL) == 1) return 1;
  ERR_clear_error();
  return 0;
}
