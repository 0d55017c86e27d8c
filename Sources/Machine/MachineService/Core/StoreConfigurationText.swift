internal import KubeObject
internal import MachineState

/// The text of a master's `cluster.conf`.
struct StoreConfigurationText {
  private static let existing = #"initial-cluster-state = "existing""#

  var settings: ClusterSettings
  var layout: MachineLayout
  /// Whether a member without data starts a new cluster. Otherwise it waits for the others.
  var bootstraps: Bool
  /// The owner's keys and sections. Its `[tls]` and `[snapshots]` take the place of the generated ones.
  var additions = ""

  /// Whether a file that was generated earlier lets its member start a new cluster.
  static func bootstraps(_ text: String) -> Bool {
    !text.split(separator: "\n").contains { $0.hasSuffix(existing + " },") }
  }

  var text: String {
    var lines = [
      "# Generated from the cluster's settings. Put other keys into \(layout.storeAdditionsFile).",
      "cluster = \(quoted(settings.name))", "data-dir = \(quoted(layout.stateDirectory))", "members = [",
    ]
    lines += settings.masters.map(member) + ["]"]
    // In TOML a key belongs to the section above it, so the owner's top-level keys must precede our sections.
    if !additions.isEmpty { lines.append(additions) }
    if !hasSection("tls") { lines += ["[tls]", "directory = \(quoted(layout.storeCertificates))"] }
    if !hasSection("snapshots") {
      lines += ["[snapshots]", "directory = \(quoted(layout.snapshotDirectory))"]
      lines += [#"interval = "1h""#, "keep = 12"]
    }
    return lines.joined(separator: "\n") + "\n"
  }

  private func member(_ master: ClusterSettings.Master) -> String {
    let ports = [
      ("client", MachineLayout.storeClientPort), ("peer", MachineLayout.storePeerPort),
      ("metrics", MachineLayout.storeMetricsPort),
    ]
    let keys =
      ["name = \(quoted(master.name))"] + ports.map { "\($0) = \(quoted(master.address.text(port: $1)))" }
      + (bootstraps ? [] : [Self.existing])
    return "  { \(keys.joined(separator: ", ")) },"
  }

  private func hasSection(_ name: String) -> Bool {
    additions.split(whereSeparator: \.isNewline).contains {
      $0.filter { !$0.isWhitespace }.hasPrefix("[\(name)]")
    }
  }

  /// A JSON string is also a basic string of TOML.
  private func quoted(_ text: String) -> String {
    String(decoding: JSONValue.string(text).encoded(), as: UTF8.self)
  }
}

extension IPAddress {
  func text(port: Int) -> String { isIPv6 ? "[\(text)]:\(port)" : "\(text):\(port)" }
}
