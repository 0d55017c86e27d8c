internal import KubeObject
internal import Regex

/// The formats of texts that schemas may name, and what each lets in: upstream's choice, with its liberties.
package enum TextFormat: String, Sendable {
  case bsonobjectid, uri, email, hostname, ipv4, ipv6, cidr, mac, uuid, uuid3, uuid4, uuid5, isbn, isbn10,
    isbn13
  case creditcard, ssn, hexcolor, rgbcolor, byte, password, date, duration, datetime, k8sshortname,
    k8slongname

  /// Dashes in the name don't count.
  package init?(name: String) { self.init(rawValue: name.filter { $0 != "-" }) }

  package func accepts(_ text: String) -> Bool {
    switch self {
    case .password: true
    case .uri: (try? RequestURL.check(text)) != nil
    case .email: EmailText.isAddress(text)
    case .hostname:
      text.utf8.count <= 255 && matches(text)
        && text.utf8.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false).allSatisfy {
          $0.count <= 63
        }
    case .ipv4: text.utf8.contains(UInt8(ascii: ".")) && Self.isAddress(text)
    case .ipv6: text.utf8.contains(UInt8(ascii: ":")) && Self.isAddress(text)
    case .cidr: Self.isNetwork(text)
    case .isbn: BookNumbers.isISBN10(text) || BookNumbers.isISBN13(text)
    case .isbn10: BookNumbers.isISBN10(text)
    case .isbn13: BookNumbers.isISBN13(text)
    case .creditcard: BookNumbers.isCreditCard(text)
    case .date: Self.isDate(text)
    case .datetime: Self.isMoment(text)
    case .duration: DurationText.isDuration(text)
    case .k8sshortname: NameRules.dnsLabel(text).isEmpty
    case .k8slongname: NameRules.dnsSubdomain(text).isEmpty
    default: matches(text)
    }
  }

  private func matches(_ text: String) -> Bool { Self.patterns[self]?.matches(text) ?? true }

  private static let patterns: [TextFormat: RegularExpression] = {
    let letter = #"[a-zA-Z0-9\p{S}\p{L}]"#
    func uuid(_ version: String, _ variant: String) -> String {
      "(?i)^[0-9a-f]{8}-?[0-9a-f]{4}-?\(version)-?\(variant)-?[0-9a-f]{12}$"
    }
    let color = #"\s*(0|[1-9]\d?|1\d\d?|2[0-4]\d|25[0-5])\s*"#
    let texts: [TextFormat: String] = [
      .bsonobjectid: "^[0-9a-fA-F]{24}$",
      // `accepts` checks the lengths of the labels: counted Unicode classes make a large program.
      .hostname: #"^(\#(letter)(-?\#(letter)*)?|"#
        + #"(\#(letter)([-a-zA-Z0-9\p{S}\p{L}]*\#(letter))?\.)+[a-zA-Z\p{L}]{2,})$"#,
      .mac: "^(([0-9a-fA-F]{2}:){5}|([0-9a-fA-F]{2}:){7}|([0-9a-fA-F]{2}:){19}|([0-9a-fA-F]{2}-){5}"
        + "|([0-9a-fA-F]{2}-){7}|([0-9a-fA-F]{2}-){19})[0-9a-fA-F]{2}$"
        + #"|^(([0-9a-fA-F]{4}\.){2}|([0-9a-fA-F]{4}\.){3}|([0-9a-fA-F]{4}\.){9})[0-9a-fA-F]{4}$"#,
      .uuid: uuid("[0-9a-f]{4}", "[0-9a-f]{4}"), .uuid3: uuid("3[0-9a-f]{3}", "[0-9a-f]{4}"),
      .uuid4: uuid("4[0-9a-f]{3}", "[89ab][0-9a-f]{3}"), .uuid5: uuid("5[0-9a-f]{3}", "[89ab][0-9a-f]{3}"),
      .ssn: #"^\d{3}[- ]?\d{2}[- ]?\d{4}$"#, .hexcolor: "^#?([0-9a-fA-F]{3}|[0-9a-fA-F]{6})$",
      .rgbcolor: #"^rgb\(\#(color),\#(color),\#(color)\)$"#,
      .byte: "^([A-Za-z0-9+/]{4})*([A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=|[A-Za-z0-9+/]{4})$",
    ]
    return texts.compactMapValues { try? RegularExpression($0) }
  }()

  /// IPv4 with the leading zeros that Go once took, and IPv6.
  private static func isAddress(_ text: some StringProtocol) -> Bool {
    if text.utf8.contains(UInt8(ascii: ":")) { return IPAddress(text) != nil }
    let parts = text.utf8.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
    return parts.count == 4 && parts.allSatisfy { number($0, upTo: 255) != nil }
  }

  private static func number(_ text: some Collection<UInt8>, upTo most: Int) -> Int? {
    guard !text.isEmpty else { return nil }
    var value = 0
    for byte in text {
      guard (0x30...0x39).contains(byte) else { return nil }
      value = value * 10 + Int(byte - 0x30)
      if value > most { return nil }
    }
    return value
  }

  private static func isNetwork(_ text: String) -> Bool {
    let parts = text.split(separator: "/", omittingEmptySubsequences: false)
    guard parts.count == 2, isAddress(parts[0]) else { return false }
    return number(parts[1].utf8, upTo: parts[0].utf8.contains(UInt8(ascii: ":")) ? 128 : 32) != nil
  }

  private static func isDate(_ text: some StringProtocol) -> Bool {
    text.utf8.count == 10 && Timestamp(rfc3339: text + "T00:00:00Z") != nil
  }

  /// A date and a time with a zone. Any second up to 59 is one, and any zone of the right form.
  private static func isMoment(_ text: String) -> Bool {
    let bytes = Array(text.utf8)
    guard bytes.count >= 20, bytes[10] | 0x20 == UInt8(ascii: "t"), isDate(text.prefix(10)) else {
      return false
    }
    func two(_ at: Int, upTo most: Int) -> Bool { number(bytes[at..<at + 2], upTo: most) != nil }
    guard two(11, upTo: 23), bytes[13] == UInt8(ascii: ":"), two(14, upTo: 59),
      bytes[16] == UInt8(ascii: ":"),
      two(17, upTo: 59)
    else { return false }
    var rest = bytes[19...]
    if rest.first == UInt8(ascii: ".") {
      let digits = rest.dropFirst().prefix { (0x30...0x39).contains($0) }
      if digits.isEmpty { return false }
      rest = rest.dropFirst(digits.count + 1)
    }
    if rest.count == 1, rest.first.map({ $0 | 0x20 }) == UInt8(ascii: "z") { return true }
    let zone = Array(rest)
    return zone.count == 6 && (zone[0] == UInt8(ascii: "+") || zone[0] == UInt8(ascii: "-"))
      && number(zone[1...2], upTo: 99) != nil && zone[3] == UInt8(ascii: ":")
      && number(zone[4...5], upTo: 99) != nil
  }
}
