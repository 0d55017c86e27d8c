internal import KubeAccess
internal import KubeObject

/// Who may do what in the name of a signer: a verb of its own on the resource `signers`.
struct SignerPermission: Sendable {
  let authorizer: any Authorizer

  /// Asks for the signer itself, then for all of its domain ("example.com/*").
  func allows(_ user: UserInfo, _ verb: String, _ signer: String) async -> Bool {
    let domain = signer.prefix { $0 != "/" }
    for name in [signer, domain + "/*"] {
      let question = RequestAttributes(
        user: user, verb: verb, group: "certificates.k8s.io", version: "*", resource: "signers", name: name)
      if case .allow = try? await authorizer.authorize(question) { return true }
    }
    return false
  }
}
