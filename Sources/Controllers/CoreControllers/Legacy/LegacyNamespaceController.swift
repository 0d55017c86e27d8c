internal import ControllerRuntime
internal import KubeClient
internal import KubeObject
internal import KubeSchema

/// Empties namespaces that are to go, and then lets them go.
struct LegacyNamespaceController: Sendable {
  private static let finalizer = "kubernetes"
  private static let pods = GroupVersionResource.pods.groupResource

  let client: KubeClient
  let namespaces: Informer
  /// From a namespace's deletion to the first look at it. Until then every API server knows that nothing may
  /// be created there any more.
  let delay: Duration

  func run() async {
    let queue = WorkQueue<String>(QueueCore(shortest: .milliseconds(100)))
    let delay = delay
    let handler = await namespaces.add { change in
      guard case .deleted = change else {
        if Self.isDeleted(change.object) { queue.add(change.object.name, after: delay) }
        return
      }
    }
    await queue.run(workers: 5) { name in
      do throws(APIStatus) {
        return try await reconcile(name, attempt: queue.failures(of: name))
      } catch {
        if !error.isConflict, !error.isCancelled {
          client.report("failed to delete namespace \(name): \(error.message)")
        }
        return .failed
      }
    }
    await namespaces.remove(handler: handler)
  }

  private static func isDeleted(_ namespace: JSONValue) -> Bool {
    namespace.at("metadata", "deletionTimestamp") != nil
  }

  private func reconcile(_ name: String, attempt: Int) async throws(APIStatus) -> WorkQueue<String>.Outcome {
    var namespace: JSONValue
    do throws(APIStatus) {
      namespace = try await client.get(.namespaces, name)
    } catch {
      guard error.isNotFound else { throw error }
      return .done
    }
    guard Self.isDeleted(namespace) else { return .done }
    if namespace.at("status", "phase")?.string != "Terminating" {
      namespace.set("status", "phase", to: "Terminating")
      namespace = try await client.updateStatus(.namespaces, namespace)
    }
    var finalizers = namespace.at("spec", "finalizers")?.array ?? []
    guard finalizers.contains(where: { $0.string == Self.finalizer }) else { return .done }
    let remains = try await empty(
      name, deletedAt: namespace.at("metadata", "deletionTimestamp")?.string ?? "")
    if let conditions = remains.conditions(namespace.at("status", "conditions")?.array ?? [], .now()) {
      namespace.set("status", "conditions", to: .array(conditions))
      namespace = try await client.updateStatus(.namespaces, namespace)
    }
    if remains.hasFailed { return .failed }
    guard remains.isEmpty else {
      // Most finalizers run within a moment: the first looks come soon, the later ones with upstream's pause.
      return attempt < 6 ? .failed : .again(after: .seconds(remains.seconds / 2 + 1))
    }
    finalizers.removeAll { $0.string == Self.finalizer }
    namespace.set("spec", "finalizers", to: .array(finalizers))
    _ = try await client.update(.namespaces, namespace, subresource: "finalize")
    return .done
  }

  /// Deletes what is there, and says what is left. Pods come first and alone: what they use outlives them.
  private func empty(_ name: String, deletedAt: String) async throws(APIStatus) -> LegacyNamespaceRemains {
    let discovery = try await client.discover()
    let resources = discovery.preferred.filter {
      $0.isNamespaced && $0.verbs.isSuperset(of: ["delete", "list"])
    }
    let since = Timestamp(rfc3339: deletedAt)?.seconds ?? 0
    var remains = LegacyNamespaceRemains()
    remains.isMissing(groupVersions: discovery.stale)
    let isPod = { (found: DiscoveredResource) in found.resource.groupResource == Self.pods }
    for found in resources.filter(isPod) + resources.filter({ !isPod($0) }) {
      do throws(APIStatus) {
        let left = try await delete(found, in: name)
        let elapsed = Int(clamping: Timestamp.now().seconds - since)
        remains.add(found.resource, left, in: name, elapsed: elapsed)
      } catch {
        if error.isCancelled { throw error }
        remains.failed(error.message)
      }
      if isPod(found), !remains.isEmpty { break }
    }
    return remains
  }

  /// Gives the objects that are still there afterwards.
  private func delete(_ found: DiscoveredResource, in name: String) async throws(APIStatus) -> [JSONValue] {
    var options = ListOptions(limit: 500)
    options.onlyMetadata = true
    do throws(APIStatus) {
      let there = try await client.listAll(found.resource, in: name, options).items
      guard !there.isEmpty else { return [] }
      if found.verbs.contains("deletecollection") {
        try await client.deleteCollection(
          found.resource, in: name, ListOptions(), .init(propagation: .background))
      } else {
        for object in there {
          do throws(APIStatus) {
            try await client.delete(found.resource, object.name, in: name, .init(propagation: .background))
          } catch {
            guard error.isNotFound else { throw error }
          }
        }
      }
      return try await client.listAll(found.resource, in: name, options).items
    } catch {
      // A resource that went away, or that can't do this after all, holds nothing back.
      guard error.isNotFound || error.code == 405 else { throw error }
      return []
    }
  }
}
