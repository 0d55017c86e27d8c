internal import StoreConfiguration

/// Checks that the generated `cluster.conf`, with the owner's additions, means what the hand-written one did.
enum StoreAdditions {
  /// Says what would change if `new` took the place of `old`.
  static func differences(from old: ClusterConfiguration, to new: ClusterConfiguration) -> [String] {
    guard old.tls.client != nil, old.tls.peer != nil else {
      return ["the store does not use TLS. Move it to TLS first, as docs/etcd/tls-and-users.md describes"]
    }
    var found: [String] = []
    for (var was, will) in zip(old.members, new.members) {
      if old.dataDirectory(of: was) != new.dataDirectory(of: will) {
        found.append("the data of \(was.name) must be in \(new.dataDirectory(of: will))")
      }
      (was.initialClusterState, was.dataDirectory) = (will.initialClusterState, will.dataDirectory)
      guard was != will else { continue }
      found.append(
        "\(was.name) must have only client = \"\(will.client)\", peer = \"\(will.peer)\" and metrics = "
          + "\"\(will.metrics)\", with TLS required")
    }
    if old.tls != new.tls { found.append("[tls] must have directory = \"/var/lib/tern/certs\"") }
    var rest = old
    (rest.members, rest.dataDirectory, rest.tls) = (new.members, new.dataDirectory, new.tls)
    (rest.kubernetes, rest.nodes, rest.snapshots) = (
      new.kubernetes, new.nodes, old.snapshots ?? new.snapshots
    )
    if rest != new { found.append("some of its keys would be lost") }
    return found
  }
}
