#ifndef TERN_PASSWORD_H
#define TERN_PASSWORD_H

#include <stdbool.h>

/// The length of a bcrypt hash, without the terminating zero.
#define TERN_BCRYPT_LENGTH 60

/// Hashes `password` with a fresh salt. `hash` has room for TERN_BCRYPT_LENGTH + 1 bytes.
bool tern_bcrypt_new(const char *password, int cost, char *hash);

/// Hashes `password` with the cost and salt of the bcrypt hash `setting`.
bool tern_bcrypt(const char *password, const char *setting, char *hash);

#endif
