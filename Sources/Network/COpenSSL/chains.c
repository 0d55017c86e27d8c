/// Verifies certificates by the rules of Go's crypto/x509, which the certificates of this ecosystem are made for.
///
/// X509_verify_cert cannot be configured to do so. It takes a certificate with its CA's subject for self-signed,
/// tries only one of several CAs with the same subject, and holds key identifiers and a leaf's key usage against
/// it. OpenSSL still parses, and checks signatures, name constraints and policies.
#include "chains.h"

#include "COpenSSL.h"

#include <arpa/inet.h>
#include <openssl/err.h>
#include <openssl/x509v3.h>
#include <string.h>
#include <strings.h>

/// Host names

/// RFC 6125, 6.4.3: a wildcard is a whole first label, and stands for exactly one label.
static int name_covers(const char *name, size_t name_length, const char *host, size_t length) {
  if (length == 0 || name_length == 0 || host[0] == '.' || memchr(name, 0, name_length) != NULL) return 0;
  if (name_length == length && strncasecmp(name, host, length) == 0) return 1;
  if (host[length - 1] == '.') length--;
  if (name_length > 2 && name[0] == '*' && name[1] == '.') {
    const char *rest = memchr(host, '.', length);
    if (rest == NULL) return 0;
    length -= (size_t)(rest - host);
    host = rest;
    name++;
    name_length--;
  }
  return name_length == length && strncasecmp(name, host, length) == 0;
}

static const char *unmapped(const char *address, size_t *length) {
  if (*length != 16 || memcmp(address, "\0\0\0\0\0\0\0\0\0\0\xff\xff", 12) != 0) return address;
  *length = 4;
  return address + 12;
}

static int addresses_equal(const char *left, size_t left_length, const char *right, size_t right_length) {
  left = unmapped(left, &left_length);
  right = unmapped(right, &right_length);
  return left_length == right_length && memcmp(left, right, left_length) == 0;
}

static int has_name(X509 *certificate, int wanted, const char *value, size_t length) {
  tern_sans *sans = tern_certificate_sans(certificate);
  int found = 0;
  for (int i = 0; !found && i < tern_sans_count(sans); i++) {
    int type;
    size_t size;
    const char *name = (const char *)tern_sans_get(sans, i, &type, &size);
    if (type == wanted) found = (type == TERN_SAN_IP ? addresses_equal : name_covers)(name, size, value, length);
  }
  tern_sans_free(sans);
  return found;
}

int tern_certificate_matches_host(X509 *certificate, const char *host) {
  return has_name(certificate, TERN_SAN_DNS, host, strlen(host));
}

int tern_certificate_matches_ip(X509 *certificate, const char *ip) {
  char address[16];
  size_t length = inet_pton(AF_INET, ip, address) == 1 ? 4 : inet_pton(AF_INET6, ip, address) == 1 ? 16 : 0;
  return length > 0 && has_name(certificate, TERN_SAN_IP, address, length);
}

/// One certificate

static int has_acceptable_key(X509 *certificate) {
  EVP_PKEY *key = X509_get0_pubkey(certificate);
  X509_ALGOR *algorithm = NULL;
  if (key == NULL || X509_PUBKEY_get0_param(NULL, NULL, NULL, &algorithm, X509_get_X509_PUBKEY(certificate)) != 1)
    return 0;
  const ASN1_OBJECT *kind;
  const void *parameter = NULL;
  int parameter_type;
  X509_ALGOR_get0(&kind, &parameter_type, &parameter, algorithm);
  int curve = parameter_type == V_ASN1_OBJECT ? OBJ_obj2nid(parameter) : NID_undef;
  switch (OBJ_obj2nid(kind)) {
  case NID_rsaEncryption: return EVP_PKEY_get_bits(key) >= TERN_MIN_RSA_BITS;
  case NID_ED25519: return 1;
  case NID_X9_62_id_ecPublicKey:
    return curve == NID_secp224r1 || curve == NID_X9_62_prime256v1 || curve == NID_secp384r1
           || curve == NID_secp521r1;
  default: return 0;
  }
}

static int check_certificate(X509 *certificate, int64_t now, int use) {
  uint32_t flags = X509_get_extension_flags(certificate);
  if (flags & (EXFLAG_INVALID | EXFLAG_PROXY)) return X509_V_ERR_INVALID_EXTENSION;
  // OpenSSL counts some extensions as supported that nothing here enforces.
  for (int i = -1; (i = X509_get_ext_by_critical(certificate, 1, i)) >= 0;) {
    switch (OBJ_obj2nid(X509_EXTENSION_get_object(X509_get_ext(certificate, i)))) {
    case NID_basic_constraints:
    case NID_key_usage:
    case NID_ext_key_usage:
    case NID_subject_alt_name:
    case NID_name_constraints:
    case NID_crl_distribution_points:
    case NID_certificate_policies:
    case NID_policy_constraints:
    case NID_policy_mappings:
    case NID_inhibit_any_policy: break;
    default: return X509_V_ERR_UNHANDLED_CRITICAL_EXTENSION;
    }
  }
  if (ASN1_TIME_check(X509_get0_notBefore(certificate)) != 1) return X509_V_ERR_ERROR_IN_CERT_NOT_BEFORE_FIELD;
  tern_certificate_facts facts = tern_certificate_facts_of(certificate);
  if (now < facts.not_before) return X509_V_ERR_CERT_NOT_YET_VALID;
  if (now > facts.not_after) return X509_V_ERR_CERT_HAS_EXPIRED;
  // The extended key usage of a CA limits all that is below it.
  int wanted = TERN_EKU_ANY | (use == TERN_USE_SERVER ? TERN_EKU_SERVER : TERN_EKU_CLIENT);
  if (use != TERN_USE_ANY && facts.extended_usage >= 0 && (facts.extended_usage & wanted) == 0)
    return X509_V_ERR_INVALID_PURPOSE;
  return X509_V_OK;
}

/// One chain

static int check_signature(X509 *certificate, X509 *issuer) {
  EVP_PKEY *key = X509_get0_pubkey(issuer);
  if (key == NULL || X509_verify(certificate, key) != 1) {
    // Unless the certificate names this very key, another CA with the same subject has issued it.
    const ASN1_OCTET_STRING *named = X509_get0_authority_key_id(certificate);
    const ASN1_OCTET_STRING *own = X509_get0_subject_key_id(issuer);
    int is_named = named != NULL && own != NULL && ASN1_OCTET_STRING_cmp(named, own) == 0;
    return is_named ? X509_V_ERR_CERT_SIGNATURE_FAILURE : X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY;
  }
  int digest = NID_undef, scheme = NID_undef;
  X509_get_signature_info(certificate, &digest, &scheme, NULL, NULL);
  int is_strong = digest == NID_sha256 || digest == NID_sha384 || digest == NID_sha512 || scheme == NID_ED25519;
  return is_strong ? X509_V_OK : X509_V_ERR_CA_MD_TOO_WEAK;
}

static int check_name_constraints(STACK_OF(X509) *chain, int depth) {
  NAME_CONSTRAINTS *constraints = X509_get_ext_d2i(sk_X509_value(chain, depth), NID_name_constraints, NULL, NULL);
  if (constraints == NULL) return X509_V_OK;
  int code = X509_V_OK;
  for (int i = 0; code == X509_V_OK && i < depth; i++) {
    // This fills the cache of alternative names that the check reads.
    X509_get_extension_flags(sk_X509_value(chain, i));
    code = NAME_CONSTRAINTS_check(sk_X509_value(chain, i), constraints);
  }
  // OpenSSL overlooks a wildcard that covers an excluded name.
  for (int i = 0; code == X509_V_OK && i < sk_GENERAL_SUBTREE_num(constraints->excludedSubtrees); i++) {
    GENERAL_NAME *name = sk_GENERAL_SUBTREE_value(constraints->excludedSubtrees, i)->base;
    if (name->type != GEN_DNS) continue;
    const char *host = (const char *)ASN1_STRING_get0_data(name->d.dNSName);
    if (has_name(sk_X509_value(chain, 0), TERN_SAN_DNS, host, (size_t)ASN1_STRING_length(name->d.dNSName)))
      code = X509_V_ERR_EXCLUDED_VIOLATION;
  }
  NAME_CONSTRAINTS_free(constraints);
  return code;
}

/// Whether the certificate at `depth` may have issued those before it.
static int check_issuer(STACK_OF(X509) *chain, int depth) {
  X509 *issuer = sk_X509_value(chain, depth);
  uint32_t flags = X509_get_extension_flags(issuer);
  // Version 1 has no extensions to say that it is a CA, so only a trusted one counts as such.
  int is_old_root = depth == sk_X509_num(chain) - 1 && (flags & EXFLAG_V1) && !(flags & EXFLAG_BCONS);
  if (!(flags & EXFLAG_CA) && !is_old_root) return X509_V_ERR_INVALID_CA;
  if (!(X509_get_key_usage(issuer) & KU_KEY_CERT_SIGN)) return X509_V_ERR_KEYUSAGE_NO_CERTSIGN;
  long limit = X509_get_pathlen(issuer);
  if (limit >= 0 && depth - 1 > limit) return X509_V_ERR_PATH_LENGTH_EXCEEDED;
  if (!has_acceptable_key(issuer)) return X509_V_ERR_CA_KEY_TOO_SMALL;
  return check_name_constraints(chain, depth);
}

/// RFC 5280, 6.1, with any policy acceptable. That can fail only if a certificate requires an explicit policy.
static int check_policies(STACK_OF(X509) *chain) {
  int is_constrained = 0;
  for (int i = 0; i < sk_X509_num(chain) - 1; i++)
    is_constrained |= X509_get_ext_by_NID(sk_X509_value(chain, i), NID_policy_constraints, -1) >= 0;
  if (!is_constrained) return X509_V_OK;
  STACK_OF(ASN1_OBJECT) *any = sk_ASN1_OBJECT_new_null();
  X509_POLICY_TREE *tree = NULL;
  int is_explicit = 0;
  int good = any != NULL && sk_ASN1_OBJECT_push(any, OBJ_nid2obj(NID_any_policy)) > 0
             && X509_policy_check(&tree, &is_explicit, chain, any, 0) == X509_PCY_TREE_VALID;
  X509_policy_tree_free(tree);
  sk_ASN1_OBJECT_free(any);
  return good ? X509_V_OK : X509_V_ERR_NO_EXPLICIT_POLICY;
}

/// The search

/// A peer chooses the untrusted certificates, so the candidates and signatures that it can cause are limited.
enum { MAX_STEPS = 200, MAX_LENGTH = 32 };

struct search {
  X509_STORE_CTX *context;
  int64_t now;
  int use;
  int steps;
  /// The candidate, with the leaf first. It does not own its elements.
  STACK_OF(X509) *path;
  /// The result so far, as tern_chain_find returns it.
  int code;
  STACK_OF(X509) *chain;
};

static void record(struct search *search, int code, int depth) {
  // A namesake of the real CA must not hide what is wrong with the real chain.
  if (search->chain != NULL && code == X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY) return;
  sk_X509_pop_free(search->chain, X509_free);
  search->chain = X509_chain_up_ref(search->path);
  search->code = search->chain != NULL ? code : X509_V_ERR_OUT_OF_MEM;
  while (sk_X509_num(search->chain) > depth + 1) X509_free(sk_X509_pop(search->chain));
}

/// Checks a path that ends with a trusted certificate. It starts there, so that nothing is computed with a key
/// that no CA has signed. `depth` gets the place of the fault.
static int check_path(struct search *search, int *depth) {
  STACK_OF(X509) *path = search->path;
  int code, top = sk_X509_num(path) - 1;
  for (int i = top; i > 0; i--) {
    search->steps++;
    *depth = i - 1;
    if ((code = check_signature(sk_X509_value(path, i - 1), sk_X509_value(path, i))) != X509_V_OK) return code;
    *depth = i;
    if ((code = check_issuer(path, i)) != X509_V_OK) return code;
  }
  *depth = 0;
  if (!has_acceptable_key(sk_X509_value(path, 0))) return X509_V_ERR_EE_KEY_TOO_SMALL;
  for (int i = 0; i <= top; i++) {
    *depth = i;
    if ((code = check_certificate(sk_X509_value(path, i), search->now, search->use)) != X509_V_OK) return code;
  }
  return check_policies(path);
}

static void try_path(struct search *search) {
  int depth = 0;
  int code = check_path(search, &depth);
  record(search, code, depth);
}

static int contains(STACK_OF(X509) *certificates, X509 *certificate) {
  for (int i = 0; i < sk_X509_num(certificates); i++)
    if (X509_cmp(sk_X509_value(certificates, i), certificate) == 0) return 1;
  return 0;
}

/// Calls `next` with each of the candidates that has the subject `name` at the end of the path.
static void try_issuers(
  struct search *search, STACK_OF(X509) *candidates, const X509_NAME *name, void (*next)(struct search *)) {
  for (int i = 0; i < sk_X509_num(candidates) && search->code != X509_V_OK && search->steps < MAX_STEPS; i++) {
    X509 *candidate = sk_X509_value(candidates, i);
    if (X509_NAME_cmp(X509_get_subject_name(candidate), name) != 0 || contains(search->path, candidate)) continue;
    search->steps++;
    if (sk_X509_push(search->path, candidate) <= 0) return;
    next(search);
    sk_X509_pop(search->path);
  }
}

static void extend_path(struct search *search) {
  int length = sk_X509_num(search->path);
  if (length >= MAX_LENGTH) return;
  const X509_NAME *name = X509_get_issuer_name(sk_X509_value(search->path, length - 1));
  STACK_OF(X509) *roots = X509_STORE_CTX_get1_certs(search->context, name);
  try_issuers(search, roots, name, try_path);
  sk_X509_pop_free(roots, X509_free);
  try_issuers(search, X509_STORE_CTX_get0_untrusted(search->context), name, extend_path);
}

int tern_chain_find(X509_STORE_CTX *context, int64_t now, int use, STACK_OF(X509) **chain) {
  struct search search = {context, now, use, 0, sk_X509_new_null(), X509_V_ERR_OUT_OF_MEM, NULL};
  X509 *leaf = X509_STORE_CTX_get0_cert(context);
  if (leaf != NULL && search.path != NULL && sk_X509_push(search.path, leaf) > 0) {
    int unknown = X509_self_signed(leaf, 0) == 1 ? X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT
                                                 : X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY;
    record(&search, unknown, 0);
    STACK_OF(X509) *trusted = X509_STORE_CTX_get1_certs(context, X509_get_subject_name(leaf));
    if (contains(trusted, leaf)) try_path(&search);
    else extend_path(&search);
    sk_X509_pop_free(trusted, X509_free);
  }
  sk_X509_free(search.path);
  ERR_clear_error();
  *chain = search.chain;
  return search.code;
}
