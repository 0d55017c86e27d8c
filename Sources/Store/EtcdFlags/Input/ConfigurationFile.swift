import StoreConfiguration

extension FlagValues {
  /// Reads etcd's configuration file. Its keys are the names of the flags, except in a few sections.
  init(yaml text: String, file: String) throws(EtcdFlagError) {
    self.init()
    for entry in try YAMLEntries.read(text, file: file) {
      let text = Self.trimmed(entry.text)
      guard !text.isEmpty else { continue }
      let origin = "\(file):\(entry.line): \(entry.keys.map { $0.prefix(100) }.joined(separator: "."))"
      if let flag = FlagKind.lookUp(Self.flagName(of: entry.keys)) {
        let value = Self.flagForm(of: text, flag.kind)
        if Flag(rawValue: flag.name)?.isSecuritySetting == true {
          if let other = self.origin(ofName: flag.name), self.text(named: flag.name) != value {
            throw EtcdFlagError(origin, "contradicts \(other). Keep one of the two.")
          }
          if entry.hasCommaInItem, flag.name.contains("-allowed-") {
            throw EtcdFlagError(
              origin, "has a name with a comma, which is not supported. Give one name an item.")
          }
        }
        try set(flag, to: value, origin: origin)
      } else if entry.keys.contains(where: Self.resemblesSecuritySetting) {
        throw EtcdFlagError(
          origin, "is not a known key, and may be meant to restrict access. Correct or remove it.")
      } else {
        unknown.append(origin)
      }
    }
  }

  /// Refuses a restriction among the flags or variables that the file, which replaces them, would drop.
  func requireRestrictions(of flags: FlagValues, _ environment: [String: String], file: String)
    throws(EtcdFlagError)
  {
    for flag in Flag.restrictions where text(flag) == nil {
      let variable = "ETCD_" + String(flag.rawValue.uppercased().map { $0 == "-" ? "_" : $0 })
      guard let value = flags.text(flag) ?? environment[variable], !["", "*", "TLS1.2"].contains(value),
        flag.row.kind != .boolean || FlagKind.boolean(value) != false
      else { continue }
      throw EtcdFlagError(
        flags.origin(ofName: flag.rawValue) ?? variable,
        "would restrict nobody, because \(file) replaces all flags and variables. Move it there, or remove it."
      )
    }
  }

  /// Whether the key is such a setting that is misspelled or wrongly indented.
  private static func resemblesSecuritySetting(_ key: String) -> Bool {
    let names =
      Flag.restrictions.map(\.rawValue) + [
        "client-transport-security", "peer-transport-security", "allowed-cn", "allowed-hostname", "crl-file",
      ]
    return key.hasSuffix("-transport-security")
      || Suggestion.nearest(to: String(key.prefix(100)), among: names) != nil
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
