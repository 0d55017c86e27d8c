extension NameRules {
  package static func ip(_ text: String) -> [String] {
    IPAddress(text) != nil ? [] : ["must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)"]
  }

  /// Stricter than `CIDR`: the prefix length may not have leading zeros.
  package static func cidr(_ text: String) -> [String] {
    if let cidr = CIDR(text), text.hasSuffix("/\(cidr.prefix)") { return [] }
    return ["must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)"]
  }
}
