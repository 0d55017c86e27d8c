internal import KubeObject
internal import Primitives

/// The items of a request's query, decoded, in their order.
package typealias QueryItem = (name: String, value: String)

/// A query read as the options of a subresource are, by the rules by which Go's clients write them.
package struct RequestQuery {
  let items: [QueryItem]

  subscript(_ name: String) -> String? { items.first { $0.name == name }?.value }

  func all(_ name: String) -> [String] { items.filter { $0.name == name }.map(\.value) }

  /// Any value but "false" and "0" says yes, also none.
  func flag(_ name: String) -> Bool {
    guard let value = self[name] else { return false }
    return value != "0" && value.lowercased() != "false"
  }

  func integer(_ name: String) throws(APIStatus) -> Int64? {
    guard let value = self[name] else { return nil }
    if let number = Int64(value) { return number }
    let digits =
      value.utf8.first.map { $0 == 0x2B || $0 == 0x2D } == true ? value.utf8.dropFirst() : value.utf8[...]
    let isNumber = !digits.isEmpty && digits.allSatisfy { (0x30...0x39).contains($0) }
    throw .badRequest(
      "strconv.ParseInt: parsing \(goQuoted(value)): \(isNumber ? "value out of range" : "invalid syntax")")
  }

  /// The ports to forward. Throws 400 for one that is no port number.
  func ports() throws(APIStatus) -> [UInt16] {
    try all("ports").flatMap { $0.split(separator: ",", omittingEmptySubsequences: false) }.map {
      text throws(APIStatus) in
      guard let number = UInt16(text) else {
        throw .badRequest("\(goQuoted(String(text))) is not a valid port number")
      }
      return number
    }
  }

  /// `name=value&…`, sorted by name.
  package static func encode(_ items: [QueryItem]) -> String {
    items.sorted { $0.name < $1.name }
      .map { "\(escaped($0.name))=\(escaped($0.value))" }.joined(separator: "&")
  }

  /// Percent-encodes all but the unreserved characters, and writes a space as `+`.
  package static func escaped(_ text: String) -> String {
    text.utf8.split(separator: UInt8(ascii: " "), omittingEmptySubsequences: false)
      .map { PercentEncoding.encode($0) }.joined(separator: "+")
  }
}
