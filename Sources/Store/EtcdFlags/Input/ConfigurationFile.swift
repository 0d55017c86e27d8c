extension FlagValues {
  /// Reads etcd's configuration file. Its keys are the names of the flags, except in a few sections.
  init(yaml text: String, file: String) throws(EtcdFlagError) {
    self.init()
    for entry in try YAMLEntries.read(text, file: file) {
      let text = Self.trimmed(entry.text)
      guard !text.isEmpty else { continue }
      let origin = "\(file):\(entry.line): \(entry.keys.map { $0.prefix(100) }.joined(separator: "."))"
      if let flag = FlagKind.lookUp(Self.flagName(of: entry.keys)) {
        try set(flag, to: Self.flagForm(of: text, flag.kind), origin: origin)
      } else if entry.keys[0].hasSuffix("-transport-security") {
        throw EtcdFlagError(
          origin, "is not a known key, and may be meant to restrict access. Correct or remove it.")
      } else {
        unknown.append(origin)
      }
    }
  }

  private static func flagName(of keys: [String]) -> String {
    guard keys.count == 2 else { return keys.joined(separator: ".") }
    let key = keys[1]
    switch keys[0] {
    case "client-transport-security":
      return key.hasPrefix("allowed-") ? "client-cert-" + key : key == "crl-file" ? "client-" + key : key
    case "peer-transport-security":
      return key.hasPrefix("allowed-") ? "peer-cert-" + key : "peer-" + key.trimmingPrefix("peer-")
    case "socket-options": return "socket-" + key
    case "discovery-config": return "discovery-" + key
    default: return keys.joined(separator: ".")
    }
  }

  /// YAML has more words for booleans, templates write large numbers as floats, and durations are nanoseconds.
  private static func flagForm(of text: String, _ kind: FlagKind) -> String {
    let whole = Int(text) == nil ? Double(text).flatMap { Int(exactly: $0) }.map { "\($0)" } ?? text : text
    switch kind {
    case .boolean where ["y", "yes", "on"].contains(text.lowercased()): return "true"
    case .boolean where ["n", "no", "off"].contains(text.lowercased()): return "false"
    case .integer, .count: return whole
    case .duration where Int(whole) != nil: return whole + "ns"
    default: return text
    }
  }
}
