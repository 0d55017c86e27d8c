package import KubeObject

/// Strict validation of IP addresses and CIDRs (KEP-4858): nothing that two programs could read differently.
extension Checks {
  /// An address without leading zeros that is not IPv4-mapped. IPv6 need not be canonical.
  package static func address(_ value: String, _ path: FieldPath, _ errors: inout FieldErrors) {
    if let problem = addressProblem(value) { errors.invalid(path, .string(value), problem) }
  }

  package static func canonicalAddress(_ value: String, _ path: FieldPath, _ errors: inout FieldErrors) {
    if let problem = addressProblem(value) ?? notCanonical(value, IPAddress(value)?.text) {
      errors.invalid(path, .string(value), problem)
    }
  }

  /// A network without leading zeros or host bits that is not IPv4-mapped. IPv6 need not be canonical.
  package static func cidr(_ value: String, _ path: FieldPath, _ errors: inout FieldErrors) {
    if let problem = cidrProblem(value) { errors.invalid(path, .string(value), problem) }
  }

  package static func canonicalCIDR(_ value: String, _ path: FieldPath, _ errors: inout FieldErrors) {
    if let problem = cidrProblem(value) ?? notCanonical(value, CIDR(value)?.text) {
      errors.invalid(path, .string(value), problem)
    }
  }

  /// An interface's address with the length of its network's prefix, in canonical form.
  package static func interfaceAddress(_ value: String, _ path: FieldPath, _ errors: inout FieldErrors) {
    guard let cidr = CIDR(withoutLeadingZeros(value)) else {
      return errors.invalid(
        path, .string(value), "must be a valid address in CIDR form, (e.g. 10.9.8.7/24 or 2001:db8::1/64)")
    }
    let address = cidr.address.unmapped
    let prefix = address != cidr.address && cidr.prefix > 32 ? cidr.prefix - 96 : cidr.prefix
    if let problem = notCanonical(value, "\(address.text)/\(prefix)") {
      errors.invalid(path, .string(value), problem)
    }
  }

  /// An address that others can be reached at: not unspecified, loopback or link-local.
  package static func ordinaryAddress(_ value: String, _ path: FieldPath, _ errors: inout FieldErrors) {
    guard let address = IPAddress(withoutLeadingZeros(value))?.unmapped else {
      return errors.invalid(path, .string(value), "must be a valid IP address")
    }
    func add(_ message: String) { errors.invalid(path, .string(value), message) }
    if address.isUnspecified { add("may not be unspecified (\(value))") }
    if address.isLoopback { add("may not be in the loopback range (127.0.0.0/8, ::1/128)") }
    if address.isLinkLocal { add("may not be in the link-local range (169.254.0.0/16, fe80::/10)") }
    if address.isLinkLocalMulticast {
      add("may not be in the link-local multicast range (224.0.0.0/24, ff02::/10)")
    }
  }

  private static func addressProblem(_ value: String) -> String? {
    guard let address = IPAddress(value) else {
      return NameRules.ip(withoutLeadingZeros(value)).first ?? "must not have leading 0s"
    }
    return address.unmapped == address ? nil : "must not be an IPv4-mapped IPv6 address"
  }

  private static func cidrProblem(_ value: String) -> String? {
    guard let cidr = CIDR(value), NameRules.cidr(value).isEmpty else {
      return NameRules.cidr(withoutLeadingZeros(value)).first
        ?? "must not have leading 0s in IP or prefix length"
    }
    if cidr.address.unmapped != cidr.address { return "must not have an IPv4-mapped IPv6 address" }
    return cidr.address == cidr.network ? nil : "must not have bits set beyond the prefix length"
  }

  private static func notCanonical(_ value: String, _ canonical: String?) -> String? {
    guard let canonical, canonical != value else { return nil }
    return "must be in canonical form (\(goQuoted(canonical)))"
  }
}

/// Warnings about addresses that are accepted, or were stored under laxer rules, but should be written otherwise.
package enum AddressWarnings {
  package static func address(_ value: String, _ path: @autoclosure () -> FieldPath) -> [String] {
    guard let address = IPAddress(withoutLeadingZeros(value)) else { return [] }
    let canonical = address.unmapped.text
    if canonical == value { return [] }
    if IPAddress(value) == nil || address.unmapped != address {
      return ["\(path()): non-standard IP address \(goQuoted(value)) is invalid: use \(goQuoted(canonical))"]
    }
    return [
      "\(path()): IPv6 address \(goQuoted(value)) should be in RFC 5952 canonical format (\(goQuoted(canonical)))"
    ]
  }

  package static func addresses(_ values: [String], _ path: @autoclosure () -> FieldPath) -> [String] {
    values.enumerated().flatMap { index, value in address(value, path().index(index)) }
  }

  package static func cidr(_ value: String, _ path: FieldPath) -> [String] {
    guard let cidr = CIDR(withoutLeadingZeros(value)) else { return [] }
    let (shown, canonical) = (goQuoted(value), goQuoted(cidr.text))
    var warnings: [String] = []
    if cidr.address != cidr.network {
      let single = goQuoted("\(cidr.address.text)/\(cidr.address.family.bits)")
      warnings.append(
        "\(path): CIDR value \(shown) is ambiguous in this context (should be \(canonical) or \(single)?)")
    }
    if !NameRules.cidr(value).isEmpty || cidr.address.unmapped != cidr.address {
      warnings.append("\(path): non-standard CIDR value \(shown) is invalid: use \(canonical)")
    }
    guard warnings.isEmpty, cidr.text != value else { return warnings }
    return ["\(path): IPv6 CIDR value \(shown) should be in RFC 5952 canonical format (\(canonical))"]
  }

  package static func cidrs(_ values: [String], _ path: FieldPath) -> [String] {
    values.enumerated().flatMap { index, value in cidr(value, path.index(index)) }
  }
}

/// Removes the leading zeros of each number in an address or CIDR, which Kubernetes once accepted.
private func withoutLeadingZeros(_ text: String) -> String {
  func isSeparator(_ byte: UInt8) -> Bool { ".:/".utf8.contains(byte) }
  let bytes = Array(text.utf8)
  var result: [UInt8] = []
  for (index, byte) in bytes.enumerated() {
    let isLeadingZero =
      byte == UInt8(ascii: "0") && result.last.map(isSeparator) ?? true
      && index + 1 < bytes.count && !isSeparator(bytes[index + 1])
    if !isLeadingZero { result.append(byte) }
  }
  return String(decoding: result, as: UTF8.self)
}
