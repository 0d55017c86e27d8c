internal import Catalog
internal import KubeAccess
internal import KubeObject
internal import KubeSchema
internal import KubeTypes

/// Gives containers the default resources of their namespace's LimitRanges, and refuses the pods and claims that lie
/// outside of them.
struct LimitRanger: AdmissionPlugin {
  static let ranges = GroupResource.core("limitranges")
  private static let annotation = "kubernetes.io/limit-ranger"

  let reader: any ObjectReader

  var resources: [GroupResource]? { [.pods, .claims] }

  func mutate(_ object: inout JSONValue, _ request: AdmissionRequest) async throws(APIStatus) {
    guard request.scope.resource == .pods else { return }
    for items in try await ranges(for: request) {
      var (requests, limits) = (FieldMap<Quantity>(), FieldMap<Quantity>())
      for item in items where item.type == "Container" {
        requests.merge(item.amounts("defaultRequest"))
        limits.merge(item.amounts("default"))
      }
      var pod = Pod(object)
      var notes: [String] = []
      func complete(_ containers: [Container], as role: String) -> [Container] {
        containers.map { container in
          var container = container
          let added = [
            ("request", Self.add(requests, to: &container.resources.requests)),
            ("limit", Self.add(limits, to: &container.resources.limits)),
          ]
          for (kind, names) in added where !names.isEmpty {
            notes.append("\(names.joined(separator: ", ")) \(kind) for \(role) \(container.name)")
          }
          return container
        }
      }
      pod.spec.containers = complete(pod.spec.containers, as: "container")
      pod.spec.initContainers = complete(pod.spec.initContainers, as: "init container")
      guard !notes.isEmpty else { continue }
      pod.metadata.annotations[Self.annotation] = "LimitRanger plugin set: " + notes.joined(separator: "; ")
      object = pod.json
    }
  }

  func validate(_ object: JSONValue?, _ request: AdmissionRequest) async throws(APIStatus) {
    guard let object else { return }
    for items in try await ranges(for: request) {
      var seen: Set<String> = []
      let problems = items.flatMap { item in
        request.scope.resource == .pods
          ? item.problems(of: Pod(object)) : item.problems(of: PersistentVolumeClaim(object))
      }.filter { seen.insert($0).inserted }
      guard let first = problems.first else { continue }
      throw request.forbidden(
        object, problems.count == 1 ? first : "[\(problems.prefix(100).joined(separator: ", "))]")
    }
  }

  /// Returns the items of each LimitRange that applies to the request.
  private func ranges(for request: AdmissionRequest) async throws(APIStatus) -> [[LimitRangeItem]] {
    // Only a resize changes a pod's resources, and an object that is being deleted must be able to lose its finalizers.
    let changesResources = request.scope.subresource == (request.scope.resource == .pods ? "resize" : "")
    let isDeleting = request.old?.hasValue(at: "metadata", "deletionTimestamp") ?? false
    guard request.isCreation || (request.operation == .update && changesResources && !isDeleting) else {
      return []
    }
    return try await reader.objects(Self.ranges, namespace: request.scope.namespace).map {
      $0.array(at: "spec", "limits").map(LimitRangeItem.init)
    }
  }

  /// Returns the names that were missing.
  private static func add(_ defaults: FieldMap<Quantity>, to amounts: inout FieldMap<Quantity>) -> [String] {
    let missing = defaults.filter { amounts[$0.key] == nil }
    for (name, amount) in missing { amounts[name] = amount }
    return missing.map(\.key)
  }
}
