internal import Catalog
internal import KubeAccess
internal import KubeObject
internal import KubeSchema
internal import Sharding

/// Nothing new comes into a namespace that isn't there or is going, and those of the system stay.
final class NamespaceLifecycle: AdmissionPlugin {
  private static let immortal: Set<String> = ["default", "kube-system", "kube-public"]
  /// Beyond so many the list begins anew: then this replica's cache decides for some milliseconds.
  private static let maxDeleted = 1000

  private let reader: any ObjectReader
  /// Namespaces whose deletion went through this replica, until its cache knows of that too.
  private let deleted = Published<Set<String>>([])

  init(reader: any ObjectReader) { self.reader = reader }

  var resources: [GroupResource]? { nil }

  func mutate(_ object: inout JSONValue, _ request: AdmissionRequest) async throws(APIStatus) {
    // What is updated is there, and so is its namespace. Reviews are no content, and mustn't tell of
    // namespaces.
    guard request.operation == .create, request.scope.served.isNamespaced,
      request.scope.resource.group != "authorization.k8s.io"
    else { return }
    let name = request.scope.namespace
    var namespace = try await reader.object(.namespaces, namespace: "", name: name, isNewest: false)
    let isSuspect = deleted.read { !$0.isEmpty && $0.contains(name) }
    if namespace == nil || (isSuspect && namespace?.string(at: "status", "phase") != "Terminating") {
      namespace = try await reader.object(.namespaces, namespace: "", name: name, isNewest: true)
    } else if isSuspect {
      deleted.update { _ = $0.remove(name) }
    }
    guard let namespace else { throw .notFound(.namespaces, name) }
    guard namespace.string(at: "status", "phase") == "Terminating" else { return }
    var refusal = request.forbidden(
      object, "unable to create new content in namespace \(name) because it is being terminated")
    refusal.details?.causes.append(
      APIStatus.Cause(
        reason: "NamespaceTerminating", message: "namespace \(name) is being terminated",
        field: "metadata.namespace"))
    throw refusal
  }

  func validate(_ object: JSONValue?, _ request: AdmissionRequest) async throws(APIStatus) {
    guard request.operation == .delete, request.scope.resource == .namespaces else { return }
    let name = request.scope.name
    if Self.immortal.contains(name) {
      throw .forbidden(.namespaces, name, "this namespace may not be deleted")
    }
    guard !request.isDryRun else { return }
    deleted.update {
      if $0.count >= Self.maxDeleted { $0.removeAll() }
      $0.insert(name)
    }
  }
}
