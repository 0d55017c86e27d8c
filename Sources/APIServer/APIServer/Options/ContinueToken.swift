internal import Bytes
internal import KubeObject

/// Where a list goes on: opaque to clients, upstream's own form, so that a list may go on at another server.
struct ContinueToken: Sendable, Equatable {
  /// -1: of whatever is there now, since the list's own revision is no longer kept.
  var revision: Int64
  /// The key at which the next page begins, without the scope's prefix.
  var start: String

  init(revision: Int64, start: String) {
    self.revision = revision
    self.start = start
  }

  var text: String {
    let value: JSONValue = [
      "v": "meta.k8s.io/v1", "rv": .number(JSONNumber(Int(revision))), "start": .string(start),
    ]
    // RFC 4648 §5, without padding.
    return String(
      Base64.encode(value.encoded()).compactMap { letter -> Character? in
        switch letter {
        case "+": "-"
        case "/": "_"
        case "=": nil
        default: letter
        }
      })
  }

  /// Throws 400 for what no server gave out.
  init(_ text: String) throws(APIStatus) {
    var plain = text.utf8.map { byte -> UInt8 in
      switch byte {
      case UInt8(ascii: "-"): UInt8(ascii: "+")
      case UInt8(ascii: "_"): UInt8(ascii: "/")
      default: byte
      }
    }
    plain += [UInt8](repeating: UInt8(ascii: "="), count: (4 - plain.count % 4) % 4)
    guard let bytes = Base64.decode(plain), let value = try? JSONValue.parse(bytes) else {
      throw .badRequest("continue key is not valid: illegal base64 data or JSON")
    }
    guard value["v"]?.string == "meta.k8s.io/v1" else {
      throw .badRequest(
        "continue key is not valid: server does not recognize this encoded version \"\(value["v"]?.string ?? "")\""
      )
    }
    guard let revision = value["rv"]?.int64, revision != 0, revision >= -1 else {
      throw .badRequest(
        "continue key is not valid: incorrect encoded start resourceVersion (version meta.k8s.io/v1)")
    }
    guard let start = value["start"]?.string, !start.isEmpty else {
      throw .badRequest("continue key is not valid: encoded start key empty (version meta.k8s.io/v1)")
    }
    guard Self.isClean(start) else { throw .badRequest("continue key is not valid: \(start)") }
    self.init(revision: revision, start: start)
  }

  /// Whether no part of a key is empty, `.` or `..`. It may begin with a slash.
  private static func isClean(_ key: String) -> Bool {
    let (slash, dot) = (UInt8(ascii: "/"), UInt8(ascii: "."))
    let path = key.utf8.dropFirst(key.utf8.first == slash ? 1 : 0)
    let parts = path.split(separator: slash, omittingEmptySubsequences: false)
    return path.isEmpty || parts.allSatisfy { part in part.count > 2 || part.contains { $0 != dot } }
  }
}
