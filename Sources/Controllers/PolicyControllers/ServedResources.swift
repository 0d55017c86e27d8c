internal import ControllerRuntime
internal import KubeClient
internal import KubeObject
internal import KubeSchema
internal import KubeTypes

/// Why a policy cannot be evaluated, as its conditions and Events say it.
struct PolicyError: Error, Equatable, CustomStringConvertible {
  let description: String

  init(_ description: String) { self.description = description }
}

/// The last result of discovery. It is read again only when somebody needs it.
struct ServedResources {
  static let maxAge = Duration.seconds(10)

  private static let workloads: [GroupKind: GroupVersionResource] = [
    Deployment.groupVersionKind.groupKind: Deployment.resource,
    ReplicaSet.groupVersionKind.groupKind: ReplicaSet.resource,
    StatefulSet.groupVersionKind.groupKind: StatefulSet.resource,
    ReplicationController.groupVersionKind.groupKind: ReplicationController.resource,
  ]

  private(set) var discovery: Discovery?
  private var versions: [String: [String]] = [:]
  private var readAt: Duration?
  private var failure: String?

  /// Whether the kind can be scaled without discovery.
  static func isWorkload(_ kind: GroupVersionKind) -> Bool { workloads[kind.groupKind] != nil }

  func isStale(at uptime: Duration) -> Bool { readAt.map { uptime >= $0 + Self.maxAge } ?? true }

  /// Takes the response to `APIRequest.discovery`. After a failure the previous result stays.
  mutating func update(with response: APIResponse?, at uptime: Duration) {
    readAt = uptime
    guard case .success(let body)? = response else {
      if case .failure(let status)? = response { failure = status.message }
      return
    }
    discovery = Discovery(body.array ?? [])
    versions = [:]
    for group in (body.array ?? []).flatMap({ $0.array(at: "items") }) {
      versions[group.name] = group.array(at: "versions").map { $0.string(at: "version") }
    }
  }

  /// The versions of an API group, the preferred one first.
  func versions(of group: String) -> [String] { versions[group] ?? [] }

  func resource(of kind: GroupVersionKind) throws(PolicyError) -> GroupVersionResource {
    if let resource = Self.workloads[kind.groupKind] ?? discovery?.resource(of: kind)?.resource {
      return resource
    }
    if discovery == nil, let failure { throw PolicyError("failed to discover API resources: \(failure)") }
    throw PolicyError("no matches for kind \"\(kind.kind)\" in group \"\(kind.group)\"")
  }
}

extension GroupVersionKind {
  /// The kind that an owner reference or a scale target names.
  init(referencedBy apiVersion: String, kind: String) {
    let slash = apiVersion.lastIndex(of: "/")
    self.init(
      group: slash.map { String(apiVersion[..<$0]) } ?? "",
      version: slash.map { String(apiVersion[$0...].dropFirst()) } ?? apiVersion, kind: kind)
  }
}
