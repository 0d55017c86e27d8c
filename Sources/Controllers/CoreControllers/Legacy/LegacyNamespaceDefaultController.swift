internal import ControllerRuntime
internal import KubeClient
internal import KubeObject
internal import KubeSchema

/// A controller that maintains one object with a fixed name in every namespace.
protocol LegacyNamespaceDefaultController: Sendable {
  var resource: GroupVersionResource { get }
  var name: String { get }

  /// Returns the object to write, or nil if the existing one needs no change.
  func desired(_ existing: JSONValue?) -> JSONValue?
}

extension LegacyNamespaceDefaultController {
  /// Runs until the task is cancelled.
  func run(_ client: KubeClient, namespaces: Informer) async {
    let queue = WorkQueue<String>()
    let objects = Informer(client, resource, .init(fieldSelector: "metadata.name=\(name)"))
    await objects.add { change in queue.add(change.object.namespace) }
    let handler = await namespaces.add { change in
      if case .deleted = change { return }
      queue.add(change.object.name)
    }
    await withTaskGroup { group in
      group.addTask { await objects.run() }
      group.addTask {
        guard await objects.waitUntilSynced() else { return }
        await queue.run(workers: 2) { await reconcile($0, client, namespaces: namespaces, objects: objects) }
      }
    }
    await namespaces.remove(handler: handler)
  }

  private func reconcile(_ namespace: String, _ client: KubeClient, namespaces: Informer, objects: Informer)
    async -> WorkQueue<String>.Outcome
  {
    guard let space = namespaces.object(namespace), space.at("metadata", "deletionTimestamp") == nil else {
      return .done
    }
    let existing = objects.object(name, in: namespace)
    guard let updated = desired(existing) else { return .done }
    do throws(APIStatus) {
      if existing == nil {
        _ = try await client.create(resource, updated, in: namespace)
      } else {
        _ = try await client.update(resource, updated, in: namespace)
      }
      return .done
    } catch {
      // Whoever was quicker, or took the namespace away, is seen by the informers, too.
      if error.isAlreadyExists || error.isNamespaceTerminating || error.isNotFound { return .done }
      if !error.isConflict, !error.isCancelled {
        client.report(
          "failed to reconcile \(resource.resource) \(namespace)/\(name): \(error.message)")
      }
      return .failed
    }
  }
}
