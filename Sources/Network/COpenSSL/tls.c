#include "COpenSSL.h"
#include "chains.h"

#include <openssl/bio.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <time.h>

/// Peers' certificates

/// For servers whose authenticator decides who the client is, and for clients that trust anyone.
static int take_any(X509_STORE_CTX *context, void *unused) {
  (void)context, (void)unused;
  return 1;
}

/// Checks for the name that tern_tls_set_host has stored.
static int check_host(SSL *tls, X509 *leaf) {
  const char *host = X509_VERIFY_PARAM_get0_host(SSL_get0_param(tls), 0);
  if (host != NULL) return tern_certificate_matches_host(leaf, host) ? X509_V_OK : X509_V_ERR_HOSTNAME_MISMATCH;
  char *ip = X509_VERIFY_PARAM_get1_ip_asc(SSL_get0_param(tls));
  int matches = ip != NULL && tern_certificate_matches_ip(leaf, ip);
  OPENSSL_free(ip);
  return matches ? X509_V_OK : X509_V_ERR_IP_ADDRESS_MISMATCH;
}

/// Shows the owner the certificate at fault, or else each one from the root down.
static int ask_owner(SSL *tls, STACK_OF(X509) *chain, int depth, int code) {
  const tern_tls_owner *owner = BIO_get_data(SSL_get_rbio(tls));
  const char *problem = code == X509_V_OK ? NULL : X509_verify_cert_error_string(code);
  for (; depth >= 0; depth--) {
    int result = owner->check(owner->owner, sk_X509_value(chain, depth), depth, problem);
    if (code != X509_V_OK) break;
    if (result == TERN_CHECK_REVOKED) return X509_V_ERR_CERT_REVOKED;
    if (result != TERN_CHECK_PASSED) return X509_V_ERR_CERT_REJECTED;
  }
  return code;
}

/// Takes the place of X509_verify_cert. `asks_owner` is only compared with NULL.
static int verify_peer(X509_STORE_CTX *context, void *asks_owner) {
  SSL *tls = X509_STORE_CTX_get_ex_data(context, SSL_get_ex_data_X509_STORE_CTX_idx());
  STACK_OF(X509) *chain = NULL;
  int code = tern_chain_find(context, time(NULL), SSL_is_server(tls) ? TERN_USE_CLIENT : TERN_USE_SERVER, &chain);
  int depth = sk_X509_num(chain) - 1;
  if (code == X509_V_OK && !SSL_is_server(tls)) {
    code = check_host(tls, sk_X509_value(chain, 0));
    if (code != X509_V_OK) depth = 0;
  }
  if (asks_owner != NULL) code = ask_owner(tls, chain, depth, code);
  sk_X509_pop_free(chain, X509_free);
  // The error selects the alert that the peer gets.
  X509_STORE_CTX_set_error(context, code);
  return code == X509_V_OK;
}

/// Contexts

typedef int (*security_callback)(const SSL *, const SSL_CTX *, int, int, int, void *, void *);

/// Lets this side present the RSA keys that peers accept, and a chain with a link that they may not need, such as a
/// root that is cross-signed with SHA-1. The system's security level decides all else, through `standard`.
static int check_security(
  const SSL *tls, const SSL_CTX *context, int operation, int bits, int nid, void *other, void *standard) {
  if (operation == SSL_SECOP_CA_MD && (X509_get_extension_flags(other) & EXFLAG_CA)) return 1;
  if (operation == SSL_SECOP_EE_KEY || operation == SSL_SECOP_CA_KEY) {
    EVP_PKEY *key = X509_get0_pubkey(other);
    if (key != NULL && tern_key_kind(key) == TERN_KEY_RSA) return tern_key_bits(key) >= TERN_MIN_RSA_BITS;
  }
  return ((security_callback)standard)(tls, context, operation, bits, nid, other, NULL);
}

/// AES-128 is the fastest, and Go's first choice too. This only reorders the suites of TLS 1.3, so that those
/// which the system's openssl.cnf excludes stay excluded.
static void prefer_aes128(SSL_CTX *context) {
  char suites[256] = "TLS_AES_128_GCM_SHA256";
  int is_enabled = 0;
  STACK_OF(SSL_CIPHER) *enabled = SSL_CTX_get_ciphers(context);
  for (int i = 0; i < sk_SSL_CIPHER_num(enabled); i++) {
    const SSL_CIPHER *cipher = sk_SSL_CIPHER_value(enabled, i);
    if (SSL_CIPHER_get_id(cipher) == TLS1_3_CK_AES_128_GCM_SHA256) {
      is_enabled = 1;
    } else if (SSL_CIPHER_get_kx_nid(cipher) == NID_kx_any) {
      size_t length = strlen(suites);
      snprintf(suites + length, sizeof suites - length, ":%s", SSL_CIPHER_standard_name(cipher));
    }
  }
  if (is_enabled) SSL_CTX_set_ciphersuites(context, suites);
}

SSL_CTX *tern_tls_context(int is_server) {
  SSL_CTX *context = SSL_CTX_new(is_server ? TLS_server_method() : TLS_client_method());
  if (context == NULL) return NULL;
  SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION);
  SSL_CTX_set_mode(
    context,
    SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER | SSL_MODE_RELEASE_BUFFERS);
  SSL_CTX_set_options(
    context, SSL_OP_NO_COMPRESSION | SSL_OP_NO_RENEGOTIATION | SSL_OP_IGNORE_UNEXPECTED_EOF);
  prefer_aes128(context);
  SSL_CTX_set0_security_ex_data(context, (void *)SSL_CTX_get_security_callback(context));
  SSL_CTX_set_security_callback(context, check_security);
  /// Tickets name a session, not a client: one that resumes must not keep an identity that a reload revoked.
  SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
  if (is_server) {
    SSL_CTX_set_options(context, SSL_OP_NO_TICKET);
    SSL_CTX_set_num_tickets(context, 0);
  }
  ERR_clear_error();
  return context;
}

void tern_tls_context_free(SSL_CTX *context) { SSL_CTX_free(context); }

void tern_tls_context_retain(SSL_CTX *context) { SSL_CTX_up_ref(context); }

int tern_tls_use(SSL_CTX *context, X509 *const *chain, size_t count, EVP_PKEY *key) {
  int good = count > 0 && SSL_CTX_use_certificate(context, chain[0]) == 1
             && SSL_CTX_use_PrivateKey(context, key) == 1 && SSL_CTX_check_private_key(context) == 1;
  for (size_t i = 1; good && i < count; i++) good = SSL_CTX_add1_chain_cert(context, chain[i]) == 1;
  ERR_clear_error();
  return good;
}

int tern_tls_request_client_certificate(
  SSL_CTX *context, X509 *const *issuers, size_t count, int required) {
  int how = required ? SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT : SSL_VERIFY_PEER;
  SSL_CTX_set_verify(context, how, NULL);
  SSL_CTX_set_cert_verify_callback(context, take_any, NULL);
  int good = 1;
  for (size_t i = 0; good && i < count; i++) good = SSL_CTX_add_client_CA(context, issuers[i]) == 1;
  ERR_clear_error();
  return good;
}

int tern_tls_trust(SSL_CTX *context, X509 *const *roots, size_t count, int system) {
  X509_STORE *store = SSL_CTX_get_cert_store(context);
  int good = 1;
  if (system) good = SSL_CTX_set_default_verify_paths(context) == 1;
  for (size_t i = 0; good && i < count; i++) good = X509_STORE_add_cert(store, roots[i]) == 1;
  ERR_clear_error();
  return good;
}

void tern_tls_verify_server(SSL_CTX *context, int verify) {
  SSL_CTX_set_verify(context, verify ? SSL_VERIFY_PEER : SSL_VERIFY_NONE, NULL);
  SSL_CTX_set_cert_verify_callback(context, verify ? verify_peer : take_any, NULL);
}

void tern_tls_verify_peer(SSL_CTX *context, int required) {
  SSL_CTX_set_verify(context, SSL_VERIFY_PEER | (required ? SSL_VERIFY_FAIL_IF_NO_PEER_CERT : 0), NULL);
  SSL_CTX_set_cert_verify_callback(context, verify_peer, context);
}

int tern_tls_restrict(SSL_CTX *context, int minimum, int maximum, const char *ciphers) {
  // Otherwise every handshake would verify our own certificate, to send its CA along.
  SSL_CTX_set_mode(context, SSL_MODE_NO_AUTO_CHAIN);
  int good = SSL_CTX_set_min_proto_version(context, minimum) == 1
             && SSL_CTX_set_max_proto_version(context, maximum) == 1
             && SSL_CTX_set_cipher_list(context, ciphers) == 1;
  ERR_clear_error();
  return good;
}

const char *tern_tls_cipher_name(const char *standard) {
  const char *name = OPENSSL_cipher_name(standard);
  return strcmp(name, "(NONE)") == 0 ? NULL : name;
}

int tern_tls_alpn_offer(SSL_CTX *context, const unsigned char *protocols, size_t length) {
  /// This one function gives 0 for success.
  return SSL_CTX_set_alpn_protos(context, protocols, (unsigned)length) == 0;
}

/// `own` is a length-prefixed list that lives as long as the program. Without a common protocol the handshake
/// goes on without one, as Go's does for HTTP/1.1.
static int select_protocol(
  SSL *tls, const unsigned char **out, unsigned char *out_length, const unsigned char *offered,
  unsigned offered_length, void *own) {
  (void)tls;
  const unsigned char *list = own;
  unsigned length = (unsigned)list[0];
  unsigned char *chosen = NULL;
  if (SSL_select_next_proto(&chosen, out_length, list + 1, length, offered, offered_length)
      != OPENSSL_NPN_NEGOTIATED)
    return SSL_TLSEXT_ERR_NOACK;
  *out = chosen;
  return SSL_TLSEXT_ERR_OK;
}

static unsigned char both_protocols[] = {12, 2, 'h', '2', 8, 'h', 't', 't', 'p', '/', '1', '.', '1'};
static unsigned char http1_first[] = {12, 8, 'h', 't', 't', 'p', '/', '1', '.', '1', 2, 'h', '2'};
static unsigned char http1_protocol[] = {9, 8, 'h', 't', 't', 'p', '/', '1', '.', '1'};

void tern_tls_alpn_accept(SSL_CTX *context, int choice) {
  unsigned char *own = choice == TERN_ALPN_HTTP2_FIRST   ? both_protocols
                       : choice == TERN_ALPN_HTTP1_FIRST ? http1_first
                                                         : http1_protocol;
  SSL_CTX_set_alpn_select_cb(context, select_protocol, own);
}

/// Names, and the contexts that answer for them: a list that hangs on the context and is freed with it.
struct named {
  struct named *next;
  SSL_CTX *context;
  char name[];
};

static int named_index = -1;
static CRYPTO_ONCE named_once = CRYPTO_ONCE_STATIC_INIT;

static void free_named(void *parent, void *value, CRYPTO_EX_DATA *data, int index, long argl, void *argp) {
  (void)parent, (void)data, (void)index, (void)argl, (void)argp;
  struct named *item = value;
  while (item != NULL) {
    struct named *next = item->next;
    SSL_CTX_free(item->context);
    free(item);
    item = next;
  }
}

static void make_named_index(void) {
  named_index = SSL_CTX_get_ex_new_index(0, NULL, NULL, NULL, free_named);
}

static const struct named *find_named(const struct named *item, const char *host) {
  const char *dot = strchr(host, '.');
  const struct named *wild = NULL;
  for (; item != NULL; item = item->next) {
    if (strcasecmp(item->name, host) == 0) return item;
    if (wild == NULL && dot != NULL && item->name[0] == '*' && strcasecmp(item->name + 1, dot) == 0)
      wild = item;
  }
  return wild;
}

static int choose_named(SSL *tls, int *alert, void *own) {
  (void)alert;
  const char *host = SSL_get_servername(tls, TLSEXT_NAMETYPE_host_name);
  if (host == NULL) return SSL_TLSEXT_ERR_NOACK;
  const struct named *found = find_named(SSL_CTX_get_ex_data(own, named_index), host);
  if (found == NULL) return SSL_TLSEXT_ERR_NOACK;
  return SSL_set_SSL_CTX(tls, found->context) != NULL ? SSL_TLSEXT_ERR_OK : SSL_TLSEXT_ERR_NOACK;
}

int tern_tls_sni_add(SSL_CTX *context, const char *name, SSL_CTX *other) {
  if (CRYPTO_THREAD_run_once(&named_once, make_named_index) != 1 || named_index < 0) return 0;
  size_t length = strlen(name) + 1;
  struct named *item = malloc(sizeof *item + length);
  if (item == NULL) return 0;
  memcpy(item->name, name, length);
  item->context = other;
  item->next = SSL_CTX_get_ex_data(context, named_index);
  if (SSL_CTX_set_ex_data(context, named_index, item) != 1) {
    free(item);
    return 0;
  }
  SSL_CTX_up_ref(other);
  SSL_CTX_set_tlsext_servername_callback(context, choose_named);
  SSL_CTX_set_tlsext_servername_arg(context, context);
  return 1;
}

/// Connections

/// A BIO that reads from and writes to the owner's buffers. A memory BIO would copy every byte once more.

static int owner_read(BIO *bio, char *out, size_t capacity, size_t *count) {
  const tern_tls_owner *owner = BIO_get_data(bio);
  BIO_clear_retry_flags(bio);
  *count = owner->read(owner->owner, out, capacity);
  if (*count == 0) BIO_set_retry_read(bio);
  return *count > 0;
}

static int owner_write(BIO *bio, const char *bytes, size_t length, size_t *count) {
  const tern_tls_owner *owner = BIO_get_data(bio);
  owner->write(owner->owner, bytes, length);
  *count = length;
  return 1;
}

static long owner_control(BIO *bio, int command, long number, void *pointer) {
  (void)bio, (void)number, (void)pointer;
  return command == BIO_CTRL_FLUSH;
}

static int owner_destroy(BIO *bio) {
  free(BIO_get_data(bio));
  return 1;
}

static BIO_METHOD *owner_method;
static CRYPTO_ONCE owner_once = CRYPTO_ONCE_STATIC_INIT;

static void make_owner_method(void) {
  owner_method = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "tern");
  if (owner_method == NULL) return;
  BIO_meth_set_read_ex(owner_method, owner_read);
  BIO_meth_set_write_ex(owner_method, owner_write);
  BIO_meth_set_ctrl(owner_method, owner_control);
  BIO_meth_set_destroy(owner_method, owner_destroy);
}

SSL *tern_tls_new(SSL_CTX *context, int is_server, tern_tls_owner owner) {
  if (CRYPTO_THREAD_run_once(&owner_once, make_owner_method) != 1 || owner_method == NULL) return NULL;
  SSL *tls = SSL_new(context);
  BIO *bio = BIO_new(owner_method);
  tern_tls_owner *kept = malloc(sizeof *kept);
  if (tls == NULL || bio == NULL || kept == NULL) {
    SSL_free(tls);
    BIO_free(bio);
    free(kept);
    ERR_clear_error();
    return NULL;
  }
  *kept = owner;
  BIO_set_data(bio, kept);
  BIO_set_init(bio, 1);
  SSL_set_bio(tls, bio, bio);
  if (is_server) SSL_set_accept_state(tls);
  else SSL_set_connect_state(tls);
  return tls;
}

void tern_tls_free(SSL *tls) { SSL_free(tls); }

int tern_tls_set_host(SSL *tls, const char *host, int is_ip, int verify) {
  int good = 1;
  if (!is_ip) {
    // RFC 6066, 3: the name is sent without a trailing dot.
    size_t length = strlen(host);
    char *name = OPENSSL_strndup(host, length > 0 && host[length - 1] == '.' ? length - 1 : length);
    good = name != NULL && SSL_set_tlsext_host_name(tls, name) == 1;
    OPENSSL_free(name);
  }
  if (good && verify)
    good = (is_ip ? X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(tls), host) : SSL_set1_host(tls, host)) == 1;
  ERR_clear_error();
  return good;
}

int tern_tls_offer_http1(SSL *tls) {
  return SSL_set_alpn_protos(tls, http1_protocol + 1, sizeof http1_protocol - 1) == 0;
}

static _Thread_local char reason[256];

/// SSL_get_error needs an empty queue. Looking at it costs less than clearing it.
static void clear_errors(void) {
  if (ERR_peek_error() != 0) ERR_clear_error();
}

static int outcome(SSL *tls, int result) {
  switch (SSL_get_error(tls, result)) {
  case SSL_ERROR_NONE: return TERN_TLS_DONE;
  case SSL_ERROR_WANT_READ:
  case SSL_ERROR_WANT_WRITE: return TERN_TLS_WANT;
  case SSL_ERROR_ZERO_RETURN: return TERN_TLS_CLOSED;
  default: break;
  }
  unsigned long code = ERR_peek_last_error();
  long verified = SSL_get_verify_result(tls);
  const char *text = code != 0 ? ERR_reason_error_string(code) : NULL;
  if (verified != X509_V_OK)
    snprintf(reason, sizeof reason, "%s", X509_verify_cert_error_string(verified));
  else
    snprintf(reason, sizeof reason, "%s", text != NULL ? text : "the connection was interrupted");
  ERR_clear_error();
  return TERN_TLS_FAILED;
}

int tern_tls_handshake(SSL *tls) {
  ERR_clear_error();
  return outcome(tls, SSL_do_handshake(tls));
}

int tern_tls_read(SSL *tls, void *out, size_t capacity, size_t *count) {
  *count = 0;
  clear_errors();
  return outcome(tls, SSL_read_ex(tls, out, capacity, count));
}

int tern_tls_write(SSL *tls, const void *bytes, size_t length, size_t *count) {
  *count = 0;
  clear_errors();
  return outcome(tls, SSL_write_ex(tls, bytes, length, count));
}

void tern_tls_shutdown(SSL *tls) {
  ERR_clear_error();
  if (SSL_is_init_finished(tls)) SSL_shutdown(tls);
  ERR_clear_error();
}

size_t tern_tls_alpn(SSL *tls, const unsigned char **name) {
  unsigned length = 0;
  *name = NULL;
  SSL_get0_alpn_selected(tls, name, &length);
  return length;
}

const char *tern_tls_server_name(SSL *tls) { return SSL_get_servername(tls, TLSEXT_NAMETYPE_host_name); }

/// A server's chain leaves the leaf out, a client's has it: the leaf first, then what isn't it.
static X509 *peer(SSL *tls, int index) {
  STACK_OF(X509) *chain = SSL_get_peer_cert_chain(tls);
  X509 *leaf = SSL_get0_peer_certificate(tls);
  if (leaf == NULL) return NULL;
  if (index == 0) return leaf;
  return sk_X509_value(chain, SSL_is_server(tls) ? index - 1 : index);
}

int tern_tls_peer_count(SSL *tls) {
  int count = 0;
  while (count < 32 && peer(tls, count) != NULL) count++;
  return count;
}

tern_bytes tern_tls_peer(SSL *tls, int index) {
  X509 *certificate = peer(tls, index);
  unsigned char *der = NULL;
  int length = certificate != NULL ? i2d_X509(certificate, &der) : -1;
  ERR_clear_error();
  return length < 0 ? (tern_bytes){NULL, 0} : (tern_bytes){der, (size_t)length};
}

const char *tern_tls_reason(SSL *tls) {
  (void)tls;
  return reason;
}
