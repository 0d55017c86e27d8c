/// An address with its scheme, `http` or `https`, or for a Unix socket `unix` or `unixs`.
package struct MemberURL: Hashable, Sendable, CustomStringConvertible {
  package var address: Address
  package var usesTLS: Bool

  package init(_ address: Address, usesTLS: Bool = false) {
    self.address = address
    self.usesTLS = usesTLS
  }

  /// Parses `http://host:port` or `https://host:port`. The scheme is required.
  package init?(_ text: some StringProtocol) {
    guard let usesTLS = Self.schemeUsesTLS(text), let address = Address(url: text) else { return nil }
    self.init(address, usesTLS: usesTLS)
  }

  /// Parses `unix:///path`, or `unix://name` for a socket in the working directory.
  package init?(socket text: String) {
    let usesTLS = text.hasPrefix("unixs:")
    guard usesTLS || text.hasPrefix("unix:") else { return nil }
    let path = text.dropFirst(usesTLS ? 6 : 5).trimmingPrefix("//")
    guard !path.isEmpty else { return nil }
    self.init(Address(host: path.hasPrefix("/") ? String(path) : "./" + path, port: 0), usesTLS: usesTLS)
  }

  /// Returns nil if `text` starts with neither scheme.
  static func schemeUsesTLS(_ text: some StringProtocol) -> Bool? {
    let start = text.drop(while: \.isWhitespace).prefix(8).lowercased()
    return start == "https://" ? true : start.hasPrefix("http://") ? false : nil
  }

  package var description: String {
    (address.isSocket ? "unix" : "http") + (usesTLS ? "s://" : "://")
      + address.description.trimmingPrefix("./")
  }
}
