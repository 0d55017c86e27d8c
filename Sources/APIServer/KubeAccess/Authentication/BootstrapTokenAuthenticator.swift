internal import BootstrapTokens
internal import KubeObject
internal import KubeSchema

/// Finds the user of a bootstrap token by its Secret in `kube-system`.
struct BootstrapTokenAuthenticator: Sendable {
  /// It reads only the cache, so that wrong tokens cost the store nothing.
  let reader: any ObjectReader

  func user(of token: BootstrapToken, now: Timestamp) async throws(CredentialError) -> UserInfo {
    let secret: JSONValue?
    do {
      secret = try await reader.object(
        GroupResource(group: "", resource: "secrets"), namespace: BootstrapToken.namespace,
        name: BootstrapToken.secretName(id: token.id), isNewest: false)
    } catch {
      throw .unreadable(error)
    }
    guard let secret, !secret.hasValue(at: "metadata", "deletionTimestamp"),
      let stored = BootstrapTokenSecret(secret: secret), stored.token.matches(token)
    else { throw .refused("invalid bearer token") }
    guard !stored.isExpired(at: now) else { throw .refused("bootstrap token \(token.id) has expired") }
    guard stored.authenticates else {
      throw .refused("bootstrap token \(token.id) lacks usage-bootstrap-authentication")
    }
    guard let groups = stored.groups else {
      throw .refused("bootstrap token \(token.id) has a group outside \(BootstrapToken.group):")
    }
    return UserInfo(name: "system:bootstrap:" + token.id, groups: groups)
  }
}
