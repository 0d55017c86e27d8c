internal import Forwarding
internal import KubeObject
internal import WebhookClient

/// The condition `Available` of an APIService, with kube-apiserver's reasons.
struct Availability: Error, Sendable, Equatable {
  var isAvailable = false
  let reason: String
  let message: String

  static let local = Availability(
    isAvailable: true, reason: "Local", message: "Local APIServices are always available")
  static let passed = Availability(isAvailable: true, reason: "Passed", message: "all checks passed")

  static func failedDiscovery(_ message: String) -> Availability {
    Availability(reason: "FailedDiscoveryCheck", message: message)
  }
}

extension Availability {
  private static let type = "Available"

  init?(of object: JSONValue) {
    guard let condition = object.condition(Self.type, in: "status", "conditions") else { return nil }
    self.init(
      isAvailable: condition["status"] == "True", reason: condition.string(at: "reason"),
      message: condition.string(at: "message"))
  }

  /// Returns the ready endpoints of a Service, or why there are none. `slices` may include those of other Services.
  static func backends(
    of reference: ServiceReference, _ service: JSONValue?, slices: [JSONValue]
  ) -> Result<[Backend], Availability> {
    let name = "service/\(reference.name) in \(goQuoted(reference.namespace))"
    func failure(_ reason: String, _ message: String) -> Result<[Backend], Availability> {
      .failure(Availability(reason: reason, message: message))
    }
    guard let service else { return failure("ServiceNotFound", "\(name) is not present") }
    guard let addresses = try? EndpointResolver.addresses(of: service, port: reference.port, slices: slices)
    else { return failure("ServicePortError", "\(name) is not listening on port \(reference.port)") }
    guard addresses.isEmpty else {
      return .success(addresses.map { Backend(secure: true, host: $0.host, port: $0.port) })
    }
    guard slices.contains(where: { $0.labels["kubernetes.io/service-name"]?.string == reference.name }) else {
      return failure("EndpointsNotFound", "cannot find endpointslices for \(name)")
    }
    let port = service.array(at: "spec", "ports").first { $0["port"]?.int == reference.port }
    let portName = goQuoted(port?.string(at: "name") ?? "")
    return failure(
      "MissingEndpoints", "endpointslices for \(name) have no addresses with port name \(portName)")
  }

  /// Whether an API server with this result of a check is to replace the stored condition.
  func replaces(_ stored: Availability?, previous: Availability?) -> Bool {
    guard let stored else { return true }
    guard reason == Self.failedDiscovery("").reason else { return self != stored }
    // One lost request is no outage.
    if stored.isAvailable { return previous?.isAvailable == false }
    // Servers may see different errors, and must not overwrite each other's for ever.
    return stored.reason != reason || (self != stored && self != previous)
  }

  /// Returns the APIService with this condition. Other conditions stay.
  func applied(to object: JSONValue, now: Timestamp) -> JSONValue {
    var conditions = object.array(at: "status", "conditions")
    let index = conditions.firstIndex { $0.string(at: "type") == Self.type }
    let status: JSONValue = isAvailable ? "True" : "False"
    let since = index.flatMap {
      conditions[$0]["status"] == status ? conditions[$0]["lastTransitionTime"] : nil
    }
    let condition: JSONValue = [
      "type": .string(Self.type), "status": status, "lastTransitionTime": since ?? .string(now.text),
      "reason": .string(reason), "message": .string(message),
    ]
    if let index { conditions[index] = condition } else { conditions.append(condition) }
    var object = object
    object.set("status", "conditions", to: .array(conditions))
    return object
  }
}
