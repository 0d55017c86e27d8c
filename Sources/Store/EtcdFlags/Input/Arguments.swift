import StoreConfiguration

extension FlagValues {
  /// Reads a command line as Go's package `flag` does. Returns nil if it asks for help.
  init?(arguments: [String]) throws(EtcdFlagError) {
    self.init()
    var rest = arguments[...]
    while let argument = rest.popFirst() {
      if argument == "--", rest.isEmpty { break }
      let body = argument.dropFirst(argument.hasPrefix("--") ? 2 : 1)
      guard argument.hasPrefix("-"), !body.isEmpty else { throw Self.stray(argument) }
      let pair = Self.pair(body)
      let name = pair?.key ?? String(body)
      if name == "h" || name == "help" { return nil }
      guard let flag = FlagKind.lookUp(name) else { throw Self.unknown(name) }
      let standsAlone = flag.kind == .boolean || flag.kind == .obsolete
      guard let text = pair?.value ?? (standsAlone ? "true" : rest.popFirst()) else {
        throw EtcdFlagError("--\(name)", "needs a value.")
      }
      try set(flag, to: text, origin: "--\(name)")
    }
  }

  /// Adds the `ETCD_*` variables. As with etcd, one that a flag would hide is an error.
  mutating func add(environment: [String: String]) throws(EtcdFlagError) {
    let flags = self
    for (variable, text) in environment.sorted(by: { $0.key < $1.key }) {
      // Container images set ETCD_VERSION to what they hold.
      guard variable.hasPrefix("ETCD_"), variable != "ETCD_VERSION", !text.isEmpty else { continue }
      let name = String(variable.dropFirst(5).lowercased().map { $0 == "_" ? "-" : $0 })
      guard let flag = FlagKind.lookUp(name) else {
        unknown.append(variable)
        continue
      }
      if let other = flags.origin(ofName: flag.name) {
        throw EtcdFlagError(variable, "conflicts with \(other). Unset the variable, or remove the flag.")
      }
      try set(flag, to: text, origin: variable)
    }
  }

  private static func stray(_ argument: String) -> EtcdFlagError {
    if argument == "gateway" || argument == "grpc-proxy" {
      return EtcdFlagError(argument, "Tern has no such command. That of etcd works with Tern's members.")
    }
    let isBoolean = FlagKind.boolean(argument) != nil
    return EtcdFlagError(
      "'\(argument)'",
      "is not a flag. " + (isBoolean ? "Write a boolean as --flag=\(argument)." : "See --help."))
  }

  private static func unknown(_ name: String) -> EtcdFlagError {
    let name = String(name.prefix(100))
    let nearest = Suggestion.nearest(to: name, among: Flag.allCases.map(\.rawValue) + IgnoredFlags.kinds.keys)
    return EtcdFlagError(
      "--\(name)", "is not a flag of etcd. " + (nearest.map { "Did you mean --\($0)?" } ?? "See --help."))
  }
}
