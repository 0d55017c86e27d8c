package import KubeSchema

/// Paths and queries of the API.
package enum RequestText {
  private static let digits = Array("0123456789ABCDEF".utf8)

  /// Unreserved characters of RFC 3986.
  private static func isPlain(_ byte: UInt8) -> Bool {
    switch byte {
    case 0x30...0x39, 0x41...0x5A, 0x61...0x7A, 0x2D, 0x2E, 0x5F, 0x7E: true
    default: false
    }
  }

  static func encode(_ text: String, keeping kept: StaticString = "", into bytes: inout [UInt8]) {
    for byte in text.utf8 {
      if isPlain(byte) || kept.withUTF8Buffer({ $0.contains(byte) }) {
        bytes.append(byte)
      } else {
        bytes += [UInt8(ascii: "%"), digits[Int(byte >> 4)], digits[Int(byte & 15)]]
      }
    }
  }

  /// `/api/v1/namespaces/default/pods/name/status`. Empty parts are left out.
  package static func path(
    _ resource: GroupVersionResource, namespace: String, name: String = "", subresource: String = ""
  ) -> String {
    var bytes: [UInt8] = []
    bytes.reserveCapacity(128)
    bytes += (resource.group.isEmpty ? "/api" : "/apis/").utf8
    encode(resource.group, into: &bytes)
    bytes.append(UInt8(ascii: "/"))
    encode(resource.version, into: &bytes)
    if !namespace.isEmpty {
      bytes += "/namespaces/".utf8
      encode(namespace, into: &bytes)
    }
    bytes.append(UInt8(ascii: "/"))
    encode(resource.resource, into: &bytes)
    if !name.isEmpty {
      bytes.append(UInt8(ascii: "/"))
      encode(name, keeping: ":@", into: &bytes)
    }
    if !subresource.isEmpty {
      bytes.append(UInt8(ascii: "/"))
      encode(subresource, keeping: "/:@", into: &bytes)
    }
    return String(decoding: bytes, as: UTF8.self)
  }

  /// With its question mark; empty for none.
  static func query(_ parameters: [(name: String, value: String)]) -> String {
    var bytes: [UInt8] = []
    for (name, value) in parameters {
      bytes.append(UInt8(ascii: bytes.isEmpty ? "?" : "&"))
      bytes += name.utf8
      bytes.append(UInt8(ascii: "="))
      encode(value, into: &bytes)
    }
    return String(decoding: bytes, as: UTF8.self)
  }
}
