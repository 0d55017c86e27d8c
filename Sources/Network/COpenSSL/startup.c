#include <openssl/crypto.h>

/// By default OpenSSL frees its locks and tables in `exit`. The event loops' threads still run then, and one that was
/// in a handshake crashed a command that had succeeded. The option must come before any other use of the library.
__attribute__((constructor)) static void keep_openssl_at_exit(void) {
  OPENSSL_init_crypto(OPENSSL_INIT_NO_ATEXIT, NULL);
}
