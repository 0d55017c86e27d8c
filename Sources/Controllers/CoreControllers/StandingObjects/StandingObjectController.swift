internal import KubeClient
internal import KubeObject
internal import KubeSchema

/// Sees to it that a standing object is in each namespace, and as it should be.
struct StandingObjectController: Sendable {
  let client: KubeClient
  let namespaces: Informer
  let object: StandingObject

  func run() async {
    let queue = WorkQueue<String>()
    let objects = Informer(client, object.resource, .init(fieldSelector: "metadata.name=\(object.name)"))
    await objects.add { change in queue.add(change.object.namespace) }
    let handler = await namespaces.add { change in
      if case .deleted = change { return }
      queue.add(change.object.name)
    }
    await withTaskGroup { group in
      group.addTask { await objects.run() }
      group.addTask {
        guard await objects.waitUntilSynced() else { return }
        await queue.run(workers: 2) { await settle($0, objects) }
      }
    }
    await namespaces.remove(handler: handler)
  }

  private func settle(_ namespace: String, _ objects: Informer) async -> WorkQueue<String>.Outcome {
    guard let space = namespaces.object(namespace), space.at("metadata", "deletionTimestamp") == nil else {
      return .done
    }
    let there = objects.object(object.name, in: namespace)
    guard let wanted = object.wanted(there) else { return .done }
    do throws(APIStatus) {
      if there == nil {
        _ = try await client.create(object.resource, wanted, in: namespace)
      } else {
        _ = try await client.update(object.resource, wanted, in: namespace)
      }
      return .done
    } catch {
      // Whoever was quicker, or took the namespace away, is seen by the informers, too.
      if error.isAlreadyExists || error.isNamespaceTerminating || error.isNotFound { return .done }
      if !error.isConflict, !error.isCancelled {
        client.report(
          "\(object.resource.resource) \(namespace)/\(object.name) can't be written: \(error.message)")
      }
      return .failed
    }
  }
}
