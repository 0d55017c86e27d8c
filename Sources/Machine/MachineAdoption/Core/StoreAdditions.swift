internal import Configuration

/// What a hand-written `cluster.conf` has beyond the keys that a master generates.
enum StoreAdditions {
  /// The units ignore these sections.
  private static let unusedSections = ["[kubernetes]", "[nodes]"]

  /// Works on lines, to keep the owner's words. That can be wrong for an unusual layout, so compare the result's
  /// meaning with `differences`.
  static func text(of file: String) -> String {
    var (kept, section, isInMembers) = ([Substring](), "", false)
    for line in file.split(whereSeparator: \.isNewline) {
      let compact = String(line.prefix { $0 != "#" }.filter { !$0.isWhitespace })
      if isInMembers || (section.isEmpty && compact.hasPrefix("members=")) {
        isInMembers = !compact.hasSuffix("]")
        continue
      }
      if compact.hasPrefix("[") { section = compact }
      let isGenerated =
        section == "[[members]]"
        || (section.isEmpty && ["cluster=", "data-dir="].contains(where: compact.hasPrefix))
      if !compact.isEmpty, !isGenerated, !unusedSections.contains(section) { kept.append(line) }
    }
    // A section of its own replaces the generated one, so it is kept only if it has more than the directory.
    if let index = kept.firstIndex(of: "[tls]"),
      kept.dropFirst(index + 1).first?.hasPrefix("directory") == true,
      kept.dropFirst(index + 2).first?.hasPrefix("[") ?? true
    {
      kept.removeSubrange(index...index + 1)
    }
    return kept.map { $0 + "\n" }.joined()
  }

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
    if rest != new { found.append("some of its keys would be lost. Write each on a line of its own") }
    return found
  }
}
