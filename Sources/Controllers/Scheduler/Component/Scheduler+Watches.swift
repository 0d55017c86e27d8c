import ControllerRuntime
import KubeHelpers
import KubeObject
import KubeTypes

/// Turns watch events into changes of the cluster state, and wakes the pods that they can help.
extension Scheduler {
  mutating func receive(_ update: WatchUpdate, from feed: Feed) {
    switch update {
    case .put(let object): put(object, key: Unstructured(object).key, from: feed)
    case .remove(let object): remove(Unstructured(object).key, from: feed)
    case .replace(let objects, _):
      let keys = objects.map { Unstructured($0).key }
      if versions[feed.rawValue] == nil { versions[feed.rawValue] = [:] }
      let gone = Set(versions[feed.rawValue]?.keys ?? [:].keys).subtracting(keys)
      for key in gone.sorted() { remove(key, from: feed) }
      for (key, object) in zip(keys, objects) { put(object, key: key, from: feed) }
    case .synchronized where feed == .resourceClaims:
      unansweredClaimBarriers = max(unansweredClaimBarriers - 1, 0)
    case .synchronized: unansweredBarriers = max(unansweredBarriers - 1, 0)
    case .disconnected(let status) where feed == .deviceTaintRules && [403, 404].contains(status.code):
      // The cluster lacks the feature. Rules that were listed earlier stay, because that watch may yet resume.
      if versions[feed.rawValue] == nil { versions[feed.rawValue] = [:] }
    case .bookmark, .connected, .disconnected: break
    }
    if !cluster.devices.isSynced { noteDeviceSync() }
  }

  private mutating func put(_ object: PackedObject, key: ObjectKey, from feed: Feed) {
    let version = Unstructured(object).resourceVersion
    guard versions[feed.rawValue]?.updateValue(version, forKey: key) != version else { return }
    apply(object, key: key, from: feed)
  }

  private mutating func remove(_ key: ObjectKey, from feed: Feed) {
    versions[feed.rawValue]?[key] = nil
    apply(nil, key: key, from: feed)
  }

  /// - Parameter object: Nil if it was deleted.
  private mutating func apply(_ object: PackedObject?, key: ObjectKey, from feed: Feed) {
    switch feed {
    case .pods: setPod(key, to: object.map(Pod.init))
    case .nodes: setNode(key.name, to: object.map(Node.init))
    case .namespaces:
      let labels = object.map { Labels(Unstructured($0).labels) }
      if cluster.topology.setNamespace(key.name, labels: labels) { queue.wake(after: .selectors) }
    case .services:
      let selector = object.map { LabelSelector(matching: Service($0).spec.selector) }
      guard selector != cluster.workloads.services[key] else { return }
      cluster.workloads.setService(key, selector: selector)
      queue.wake(after: .selectors)
    case .replicationControllers:
      let selector = object.map { LabelSelector(matching: ReplicationController($0).spec.selector) }
      setWorkload(WorkloadKey(apiVersion: "v1", kind: "ReplicationController", key: key), selector)
    case .replicaSets:
      let selector = object.map { LabelSelector(lenient: ReplicaSet($0).spec.selector) }
      setWorkload(WorkloadKey(apiVersion: "apps/v1", kind: "ReplicaSet", key: key), selector)
    case .statefulSets:
      let selector = object.map { LabelSelector(lenient: StatefulSet($0).spec.selector) }
      setWorkload(WorkloadKey(apiVersion: "apps/v1", kind: "StatefulSet", key: key), selector)
    case .disruptionBudgets:
      cluster.budgets.set(key, to: object.map { DisruptionBudgets.Budget(PodDisruptionBudget($0)) })
    case .claims, .volumes, .storageClasses, .csiNodes, .csiDrivers, .storageCapacities, .volumeAttachments:
      applyStorage(object, key: key, from: feed)
      queue.wake(after: .storage)
    case .resourceClaims, .resourceSlices, .deviceClasses, .deviceTaintRules:
      applyDevices(object, key: key, from: feed)
    }
  }

  private mutating func setNode(_ name: String, to node: Node?) {
    let residents = node == nil ? cluster.nodes.slot(ofNode: name).map { cluster.nodes.pods[$0] } : nil
    let info = node.map { reader.info(of: $0) }
    if cluster.setNode(name, to: info) { queue.wake(after: .node) }
    for pod in residents ?? [] {
      checkClaims(of: pod.key)
      checkVolumes(of: pod.key)
    }
  }

  private mutating func setWorkload(_ key: WorkloadKey, _ selector: LabelSelector?) {
    guard cluster.workloads.controllers[key] != selector else { return }
    cluster.workloads.controllers[key] = selector
    queue.wake(after: .selectors)
  }

  private mutating func applyStorage(_ object: PackedObject?, key: ObjectKey, from feed: Feed) {
    switch feed {
    case .claims:
      cluster.storage.claims[key] = object.map(PersistentVolumeClaim.init)
      checkWaiters(of: key)
    case .volumes:
      let (old, new) = (cluster.storage.volumes[key.name]?.volume, object.map(PersistentVolume.init))
      cluster.storage.setVolume(key.name, to: new)
      for claim in [old?.claimKey, new?.claimKey].compactMap(\.self) { checkWaiters(of: claim) }
    case .storageClasses:
      cluster.storage.classes[key.name] = object.map(StorageClass.init)
    case .csiNodes:
      var limits: [String: Int] = [:]
      for driver in object.map(CSINode.init)?.spec.drivers ?? [] {
        limits[driver.name] = driver.allocatable?.count
      }
      cluster.storage.attachLimits[key.name] = limits.isEmpty ? nil : limits
    case .csiDrivers:
      cluster.storage.driversWithCapacity.remove(key.name)
      if object.map(CSIDriver.init)?.spec.storageCapacity == true {
        cluster.storage.driversWithCapacity.insert(key.name)
      }
    case .storageCapacities:
      cluster.storage.capacities[key] = object.map { StorageState.Capacity(CSIStorageCapacity($0)) }
    case .volumeAttachments:
      let attachment = object.map(VolumeAttachment.init).flatMap { attachment in
        attachment.spec.source.persistentVolumeName.map {
          StorageState.Attachment(node: attachment.spec.nodeName, volume: $0)
        }
      }
      cluster.storage.setAttachment(key.name, to: attachment)
    default: preconditionFailure("\(feed) are not storage objects")
    }
  }
}
