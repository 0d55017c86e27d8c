#define _DEFAULT_SOURCE
#include "password.h"

#include <crypt.h>
#include <stdlib.h>
#include <string.h>

bool tern_bcrypt(const char *password, const char *setting, char *hash) {
  struct crypt_data *data = calloc(1, sizeof *data);
  if (data == NULL) return false;
  const char *result = crypt_rn(password, setting, data, sizeof *data);
  bool good = result != NULL && strlen(result) == TERN_BCRYPT_LENGTH;
  if (good) memcpy(hash, result, TERN_BCRYPT_LENGTH + 1);
  explicit_bzero(data, sizeof *data);
  free(data);
  return good;
}

bool tern_bcrypt_new(const char *password, int cost, char *hash) {
  char setting[CRYPT_GENSALT_OUTPUT_SIZE];
  // Without bytes from us, the library takes the salt from the operating system.
  return crypt_gensalt_rn("$2b$", (unsigned long)cost, NULL, 0, setting, sizeof setting) != NULL
         && tern_bcrypt(password, setting, hash);
}
