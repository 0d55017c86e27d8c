package import KubeSchema
internal import Primitives

/// Paths and queries of the API.
package enum RequestText {
  static func encode(_ text: String, keeping kept: StaticString = "", into bytes: inout [UInt8]) {
    for byte in text.utf8 {
      if PercentEncoding.isUnreserved(byte) || kept.withUTF8Buffer({ $0.contains(byte) }) {
        bytes.append(byte)
      } else {
        bytes += PercentEncoding.escape(byte)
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
