internal import Host

/// The elements of a response in XML, in their order and without their nesting, which S3's responses do not need.
struct S3Document {
  /// A page of 1,000 keys of 1,024 bytes, all escaped, fits.
  static let maxBytes = 8 << 20
  private static let maxTags = 100_000
  private static let entities: [Substring: UInt32] = ["amp": 38, "lt": 60, "gt": 62, "quot": 34, "apos": 39]

  /// With the text that follows each. The name of an end tag begins with a slash.
  private var tags: [(name: String, text: ArraySlice<UInt8>)] = []

  init(_ bytes: [UInt8]) {
    for part in bytes.split(separator: UInt8(ascii: "<"), maxSplits: Self.maxTags) {
      guard let end = part.firstIndex(of: UInt8(ascii: ">")) else { continue }
      tags.append((String(decoding: part[..<end].prefix { $0 > 0x20 }, as: UTF8.self), part[(end + 1)...]))
    }
  }

  subscript(name: String) -> String? { all(name).first }

  private func all(_ name: String) -> [String] {
    tags.filter { $0.name == name }.map { Self.unescaped($0.text) }
  }

  /// A page of ListObjectsV2, and the token of the next. Nothing incomplete passes for a short listing.
  func page() throws(CommandFailure) -> (objects: [(key: String, size: Int)], next: String?) {
    let (keys, sizes) = (all("Key"), all("Size").compactMap { Int($0) }.filter { $0 >= 0 })
    let next = self["IsTruncated"] == "true" ? self["NextContinuationToken"] ?? "" : nil
    guard self["/ListBucketResult"] != nil, keys.count == sizes.count, next != "" else {
      throw CommandFailure("the response is not a listing of S3. Check --s3-endpoint.")
    }
    return (zip(keys, sizes).map { ($0, $1) }, next)
  }

  private static func unescaped(_ bytes: ArraySlice<UInt8>) -> String {
    let parts = String(decoding: bytes, as: UTF8.self).split(separator: "&", omittingEmptySubsequences: false)
    return parts.dropFirst().reduce(into: String(parts.first ?? "")) { text, part in
      let name = part.prefix { $0 != ";" }
      let code =
        entities[name]
        ?? (name.hasPrefix("#x") ? UInt32(name.dropFirst(2), radix: 16) : UInt32(name.dropFirst()))
      text.unicodeScalars.append(code.flatMap { UnicodeScalar($0) } ?? "\u{FFFD}")
      text += part.dropFirst(name.count + 1)
    }
  }
}
