package import KubeObject

/// What a `proxy` subresource is asked of: "name", "name:port" or "scheme:name:port".
package struct ProxyName: Sendable, Equatable {
  package let scheme: String
  package let name: String
  /// A number, of a service also its port's name; empty: the first there is.
  package let port: String

  var isSecure: Bool { scheme == "https" }

  /// `kind` is "pod", "service" or "node", for the message.
  package init(_ id: String, kind: String) throws(APIStatus) {
    let parts = id.split(separator: ":", omittingEmptySubsequences: false).map(String.init)
    switch parts.count {
    case 1: (scheme, name, port) = ("", parts[0], "")
    case 2: (scheme, name, port) = ("", parts[0], parts[1])
    case 3: (scheme, name, port) = (parts[0], parts[1], parts[2])
    default: throw .badRequest("invalid \(kind) request \(goQuoted(id))")
    }
    guard !name.isEmpty, ["", "http", "https"].contains(scheme) else {
      throw .badRequest("invalid \(kind) request \(goQuoted(id))")
    }
  }

  func portNumber() throws(APIStatus) -> Int {
    if port.isEmpty { return isSecure ? 443 : 80 }
    guard let number = Int(port), (1...65535).contains(number) else {
      throw .serviceUnavailable("error trying to reach service: dial tcp: lookup tcp/\(port): unknown port")
    }
    return number
  }
}
