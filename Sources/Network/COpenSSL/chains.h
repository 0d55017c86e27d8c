/// What the TLS layer needs of chains.c.
#ifndef TERN_CHAINS_H
#define TERN_CHAINS_H

#include <openssl/x509.h>
#include <stdint.h>

/// Looks for a valid chain from the certificate of `context`, through its untrusted certificates, to its store.
/// Returns an X509_V_ code. `chain` gets the chain, with the leaf first, or after a failure the part of it that
/// ends with the certificate at fault. The caller frees it and its elements. It is NULL if memory ran out.
int tern_chain_find(X509_STORE_CTX *context, int64_t now, int use, STACK_OF(X509) **chain);

#endif
