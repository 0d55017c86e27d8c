internal import HTTP2

/// A request's target (RFC 9112 §3.2).
enum WebTarget {
  static func split(
    _ target: String, method: String
  ) throws(HTTP1Error) -> (path: String, query: String?, authority: String?) {
    if method == "CONNECT" { return ("", nil, target) }
    func endsPath(_ byte: UInt8) -> Bool { byte == UInt8(ascii: "?") || byte == UInt8(ascii: "#") }
    var path = target
    if path.withUTF8({ $0.first == UInt8(ascii: "/") && !$0.contains(where: endsPath) }) {
      return (path, nil, nil)
    }
    let usual = path.withUTF8 { bytes -> (String, String?, String?)? in
      guard bytes.first == UInt8(ascii: "/"), let end = bytes.firstIndex(where: endsPath),
        bytes[end] == UInt8(ascii: "?")
      else { return nil }
      let (path, query) = (bytes.extracting(..<end), bytes.extracting((end + 1)...))
      return (String(decoding: path, as: UTF8.self), String(decoding: query, as: UTF8.self), nil)
    }
    if let usual { return usual }
    var rest = Substring(target)
    var authority: String?
    if target.utf8.first != UInt8(ascii: "/"), target != "*" {
      guard let scheme = target.range(of: "://") else {
        throw HTTP1Error(reason: "malformed target")
      }
      let after = target[scheme..<target.endIndex].dropFirst(3)
      let host = after.prefix { $0 != "/" && $0 != "?" }
      authority = String(host)
      rest = after.dropFirst(host.count)
      if rest.utf8.first != UInt8(ascii: "/") { rest = "/" + rest }
    }
    let bytes = rest.utf8
    guard let end = bytes.firstIndex(where: endsPath) else {
      return (String(rest), nil, authority)
    }
    let query = bytes[end] == UInt8(ascii: "?") ? String(bytes[end...].dropFirst()) : nil
    return (String(Substring(bytes[..<end])), query, authority)
  }
}

extension String {
  fileprivate func range(of text: String) -> String.Index? {
    var index = startIndex
    while index < endIndex {
      if self[index...].hasPrefix(text) { return index }
      index = self.index(after: index)
      if utf8.distance(from: startIndex, to: index) > 16 { return nil }
    }
    return nil
  }
}
