import Host
import KubeClient
import KubeObject

/// The namespace that has all objects of one run.
struct ProbeNamespace: Sendable {
  let name = "tern-failover-" + String(UInt32.random(in: .min ... .max), radix: 16)
  let connector: APIConnector

  /// The path of a collection or an object in it, such as `pods/web`.
  func path(_ rest: String) -> String { "/api/v1/namespaces/\(name)/\(rest)" }

  /// Sends a request on a new connection, which no earlier fault can have left hanging.
  @discardableResult
  func request(_ method: String, _ path: String, _ body: JSONValue? = nil) async throws -> JSONValue {
    var client = try connector.client()
    defer { client.close() }
    client.timeout = .seconds(10)
    return try await client.raw(method, path, body: body?.encoded() ?? []).json()
  }

  func create() async throws {
    try await create(["metadata": ["name": .string(name)]], in: "/api/v1/namespaces")
  }

  func create(_ object: JSONValue, in collection: String) async throws {
    try await retry("create \(collection)/\(object.name)") {
      do {
        try await request("POST", collection, object)
      } catch let status as APIStatus where status.isAlreadyExists {
        // An earlier attempt has succeeded after all.
      }
    }
  }

  /// Returns when the namespace is gone.
  func delete(upTo timeout: Duration = .seconds(60)) async throws {
    var method = "DELETE"
    try await retry("delete the namespace \(name)", upTo: timeout) {
      do {
        try await request(method, "/api/v1/namespaces/\(name)")
      } catch let status as APIStatus where status.isNotFound {
        return
      }
      method = "GET"
      throw CommandFailure("it is still terminating")
    }
  }
}
