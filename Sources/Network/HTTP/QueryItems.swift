/// The query of a URL, in its order: RFC 3986 §3.4, with `+` for a space as forms write it.
package struct QueryItems: Sendable {
  package private(set) var items: [(name: String, value: String)]

  /// Items beyond `limit` are dropped.
  package init(_ query: String?, limit: Int = 1000) {
    var query = query ?? ""
    items = query.withUTF8 { Self.items(of: $0, limit: limit) }
  }

  private static func items(of query: UnsafeBufferPointer<UInt8>, limit: Int) -> [(
    name: String, value: String
  )] {
    var items: [(name: String, value: String)] = []
    var rest = query
    while !rest.isEmpty, items.count < limit {
      let item = rest.extracting(..<(rest.firstIndex(of: UInt8(ascii: "&")) ?? rest.count))
      rest = rest.extracting(min(item.count + 1, rest.count)...)
      if item.isEmpty { continue }
      let name = item.extracting(..<(item.firstIndex(of: UInt8(ascii: "=")) ?? item.count))
      let value = item.extracting(min(name.count + 1, item.count)...)
      items.append((decoded(bytes: name, plusIsSpace: true), decoded(bytes: value, plusIsSpace: true)))
    }
    return items
  }

  /// The first of that name.
  package subscript(_ name: String) -> String? { items.first { $0.name == name }?.value }

  package func all(_ name: String) -> [String] { items.filter { $0.name == name }.map(\.value) }

  /// Where a percent sign begins nothing it stands for itself; bytes that are no UTF-8 become U+FFFD.
  package static func decoded(_ text: some Collection<UInt8>, plusIsSpace: Bool = true) -> String {
    // Generic code is not specialized for other modules, and would make several calls for each byte.
    text.withContiguousStorageIfAvailable { decoded(bytes: $0, plusIsSpace: plusIsSpace) }
      ?? Array(text).withUnsafeBufferPointer { decoded(bytes: $0, plusIsSpace: plusIsSpace) }
  }

  package static func decoded(bytes text: UnsafeBufferPointer<UInt8>, plusIsSpace: Bool) -> String {
    let isPlain = !text.contains { $0 == UInt8(ascii: "%") || ($0 == UInt8(ascii: "+") && plusIsSpace) }
    if isPlain { return String(decoding: text, as: UTF8.self) }
    var bytes: [UInt8] = []
    bytes.reserveCapacity(text.count)
    var at = text.startIndex
    while at != text.endIndex {
      let byte = text[at]
      text.formIndex(after: &at)
      if byte == UInt8(ascii: "+"), plusIsSpace {
        bytes.append(UInt8(ascii: " "))
      } else if byte == UInt8(ascii: "%"), let (value, next) = hexPair(text, at) {
        bytes.append(value)
        at = next
      } else {
        bytes.append(byte)
      }
    }
    return String(decoding: bytes, as: UTF8.self)
  }

  private static func hexPair(_ text: UnsafeBufferPointer<UInt8>, _ at: Int) -> (UInt8, Int)? {
    guard at != text.endIndex, let high = hex(text[at]) else { return nil }
    let second = text.index(after: at)
    guard second != text.endIndex, let low = hex(text[second]) else { return nil }
    return (high << 4 | low, text.index(after: second))
  }

  private static func hex(_ digit: UInt8) -> UInt8? {
    switch digit {
    case UInt8(ascii: "0")...UInt8(ascii: "9"): digit - UInt8(ascii: "0")
    case UInt8(ascii: "a")...UInt8(ascii: "f"): digit - UInt8(ascii: "a") + 10
    case UInt8(ascii: "A")...UInt8(ascii: "F"): digit - UInt8(ascii: "A") + 10
    default: nil
    }
  }
}
