internal import Bytes
internal import KubeDiscovery
internal import KubeObject
internal import WebhookClient

/// An APIService, which says who serves a group version.
struct APIService: Sendable {
  /// Where an aggregated server is, and how it is verified.
  struct Target: Sendable, Equatable {
    let service: ServiceReference
    /// In PEM. If it is empty, the system's CAs are used.
    let caBundle: [UInt8]
    let skipsVerification: Bool
  }

  static let group = "apiregistration.k8s.io"

  let name: String
  let uid: String
  let group: String
  let version: String
  let priority: APIPriority
  /// Nil for a local APIService.
  let target: Target?
  let management: LocalAPIServices.Management?
  let availability: Availability?

  init(_ object: JSONValue) {
    let spec = object.value(at: "spec")
    name = object.name
    uid = object.uid
    group = spec.string(at: "group")
    version = spec.string(at: "version")
    priority = APIPriority(
      group: spec["groupPriorityMinimum"]?.int ?? 0, version: spec["versionPriority"]?.int ?? 0)
    management = LocalAPIServices.Management(rawValue: object.labels[LocalAPIServices.label]?.string ?? "")
    availability = Availability(of: object)
    // With these groups elsewhere, nobody could remove the APIService or the server's Service.
    guard let service = spec.optionalValue(at: "service"), !group.isEmpty, group != Self.group else {
      target = nil
      return
    }
    target = Target(
      service: ServiceReference(service), caBundle: Base64.decode(spec.string(at: "caBundle").utf8) ?? [],
      skipsVerification: spec.bool(at: "insecureSkipTLSVerify"))
  }

  var apiVersion: String { group + "/" + version }
}
