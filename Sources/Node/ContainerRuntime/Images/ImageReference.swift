/// The name of an image: `[REGISTRY/]REPOSITORY[:TAG][@DIGEST]`, in the grammar of the OCI distribution specification.
package struct ImageReference: Equatable, Sendable {
  /// With the tag `latest` if it had neither tag nor digest.
  package let text: String
  /// As it was written, without tag and digest.
  let name: String

  package init?(_ given: String) {
    var rest = Array(given.utf8)[...]
    let digest = rest.firstIndex(of: UInt8(ascii: "@"))
    if let digest {
      guard Self.isDigest(rest[(digest + 1)...]) else { return nil }
      rest = rest[..<digest]
    }
    let tag = rest.lastIndex(of: UInt8(ascii: ":")).flatMap {
      rest[$0...].contains(UInt8(ascii: "/")) ? nil : $0
    }
    if let tag {
      guard Self.isTag(rest[(tag + 1)...]) else { return nil }
      rest = rest[..<tag]
    }
    var parts = rest.split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false)
    if parts.count > 1, Self.isRegistry(parts[0]) { parts.removeFirst() }
    guard rest.count <= 255, parts.allSatisfy(Self.isRepositoryPart) else { return nil }
    name = String(decoding: rest, as: UTF8.self)
    text = tag == nil && digest == nil ? given + ":latest" : given
  }

  private static func isLowercaseOrDigit(_ byte: UInt8) -> Bool {
    (97...122).contains(byte) || (48...57).contains(byte)
  }
  private static func isAlphanumeric(_ byte: UInt8) -> Bool {
    isLowercaseOrDigit(byte) || (65...90).contains(byte)
  }

  private static func isRegistry(_ bytes: ArraySlice<UInt8>) -> Bool {
    guard let first = bytes.first, isAlphanumeric(first) || first == UInt8(ascii: "[") else { return false }
    return bytes.allSatisfy { isAlphanumeric($0) || ".-:[]".utf8.contains($0) }
  }

  /// Words of small letters and digits, joined by a dot, one or two underscores, or dashes.
  private static func isRepositoryPart(_ bytes: ArraySlice<UInt8>) -> Bool {
    guard let first = bytes.first, let last = bytes.last, isLowercaseOrDigit(first), isLowercaseOrDigit(last)
    else {
      return false
    }
    return bytes.split(whereSeparator: isLowercaseOrDigit).allSatisfy { separator in
      [".", "_", "__"].contains(String(decoding: separator, as: UTF8.self))
        || separator.allSatisfy { $0 == UInt8(ascii: "-") }
    }
  }

  private static func isTag(_ bytes: ArraySlice<UInt8>) -> Bool {
    guard let first = bytes.first, isAlphanumeric(first) || first == UInt8(ascii: "_") else { return false }
    return bytes.count <= 128 && bytes.allSatisfy { isAlphanumeric($0) || "_.-".utf8.contains($0) }
  }

  private static func isDigest(_ bytes: ArraySlice<UInt8>) -> Bool {
    let parts = bytes.split(separator: UInt8(ascii: ":"), omittingEmptySubsequences: false)
    let lengths = ["sha256": 64, "sha384": 96, "sha512": 128]
    return parts.count == 2 && lengths[String(decoding: parts[0], as: UTF8.self)] == parts[1].count
      && parts[1].allSatisfy { "0123456789abcdef".utf8.contains($0) }
  }
}
