/// An address with its scheme, `http` or `https`.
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

  /// Returns nil if `text` starts with neither scheme.
  static func schemeUsesTLS(_ text: some StringProtocol) -> Bool? {
    let start = text.drop(while: \.isWhitespace).prefix(8).lowercased()
    return start == "https://" ? true : start.hasPrefix("http://") ? false : nil
  }

  package var description: String { (usesTLS ? "https://" : "http://") + address.description }
}
