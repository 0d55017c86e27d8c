/// The path below a `proxy` subresource, and the way back from what a backend calls its own paths.
enum ProxyPath {
  /// Without the segments that lead up or nowhere, so that the path that was authorized is the one that is
  /// asked. Percent-encoded, as it came; begins with a slash unless it is empty.
  static func clean(_ path: String) -> String {
    guard !path.isEmpty else { return "" }
    var kept: [Substring] = []
    for segment in path.split(separator: "/") {
      switch segment.lowercased() {
      case ".", "%2e": continue
      case "..", "%2e%2e", ".%2e", "%2e.": _ = kept.popLast()
      default: kept.append(segment)
      }
    }
    let result = "/" + kept.joined(separator: "/")
    return path.hasSuffix("/") && !kept.isEmpty ? result + "/" : result
  }

  /// A `Location` as the client can follow it: paths of the backend get the prefix by which the API server
  /// leads there.
  static func rewritten(_ location: String, prefix: String, backend: String, asked: String) -> String {
    var rest = location[...]
    var origin = ""
    if let scheme = schemeEnd(location) {
      let host = location[scheme...].prefix { !"/?#".contains($0) }
      guard host == backend || host == asked else { return location }
      rest = location[host.endIndex...]
      if host == asked { origin = String(location[..<host.endIndex]) }
      if rest.isEmpty { rest = "/" }
    } else if location.hasPrefix("//") {
      return location
    }
    guard rest.hasPrefix("/") else { return location }
    return rest.hasPrefix(prefix) ? origin + rest : origin + prefix + rest
  }

  private static func schemeEnd(_ text: String) -> String.Index? {
    for scheme in ["http://", "https://"] where text.lowercased().hasPrefix(scheme) {
      return text.utf8.index(text.startIndex, offsetBy: scheme.utf8.count)
    }
    return nil
  }
}
