internal import HTTP
package import KubeObject

/// The options of exec, attach, port forwarding or a proxy, which admission sees as an object.
package struct ConnectOptions: Sendable {
  private static let flags = ["stdin", "stdout", "stderr", "tty"]

  private let subresource: String
  package private(set) var query: [QueryItem]
  /// The path below a proxy, percent-encoded.
  package private(set) var path: String

  package init(subresource: String, query: [QueryItem], path: String) {
    self.subresource = subresource
    self.query = query
    self.path = path
  }

  /// The path as the backend will see it, so that `..` cannot hide one from a webhook.
  private var shownPath: String { QueryItems.decoded(ProxyPath.clean(path).utf8, plusIsSpace: false) }

  /// The fields of the PodExecOptions or its like. Throws 400 for an invalid port.
  package func object() throws(APIStatus) -> JSONValue {
    let query = RequestQuery(items: query)
    var object: JSONValue = [:]
    switch subresource {
    case "proxy":
      if !path.isEmpty { object["path"] = .string(shownPath) }
    case "portforward":
      let ports = try query.ports()
      if !ports.isEmpty { object["ports"] = .array(ports.map { .integer(Int64($0)) }) }
    default:
      for name in Self.flags where query.flag(name) { object[name] = true }
      if let container = query["container"], !container.isEmpty { object["container"] = .string(container) }
      if subresource == "exec" { object["command"] = .strings(query.all("command")) }
    }
    return object
  }

  /// Takes over the options that mutating admission has left.
  package mutating func update(from object: JSONValue) {
    if subresource == "proxy" {
      let new = object.string(at: "path")
      if !exactly(new, shownPath) {
        let segments = new.split(separator: "/", omittingEmptySubsequences: false)
        path = segments.map { RequestQuery.escaped(String($0)).replacing("+", with: "%20") }.joined(
          separator: "/")
      }
      return
    }
    query = Self.flags.filter { object.bool(at: $0) }.map { ($0, "true") }
    query.append(("container", object.string(at: "container")))
    query += object.strings(at: "command").map { ("command", $0) }
    query += object.array(at: "ports").map { ("ports", String($0.int ?? -1)) }
  }
}
