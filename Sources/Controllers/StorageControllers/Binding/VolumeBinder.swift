internal import ControllerRuntime
internal import KubeHelpers
internal import KubeObject
internal import KubeTypes
internal import PlantedBugs

/// Binds claims to volumes, hands claims to provisioners, and releases the volumes of deleted claims.
///
/// A binding is two references that cannot be written together. The volume's is written first, with its resource
/// version as the precondition, and that write decides: so one volume never goes to two claims. Every later step
/// follows from the objects, so any leader can finish it.
///
/// A key with a namespace is a claim, and one without is a volume or, after `classPrefix`, a class with new volumes.
struct VolumeBinder: Reconciler {
  typealias Plan = ReconcilePlan<Step>

  enum Step: Sendable {
    /// The write that gives this volume, as it was in the pool, to the claim.
    case take(PersistentVolume)
    /// The live read of a bound claim's volume, which the cache does not show as the claim's.
    case confirmLoss(PersistentVolumeClaim)
    /// The live read of a volume's claim, which the cache does not have.
    case confirmRelease(PersistentVolume)
  }

  /// No volume has such a name.
  private static let classPrefix = "/class/"

  static let volumesByClaim = CacheIndex<PersistentVolume>("volumes-by-claim") { volume in
    volume.claimKey.map { [$0.description] } ?? []
  }
  static let claimsByVolume = CacheIndex<PersistentVolumeClaim>("claims-by-volume") { claim in
    claim.spec.volumeName.isEmpty ? [] : [claim.spec.volumeName]
  }
  static let waitingClaimsByClass = CacheIndex<PersistentVolumeClaim>("waiting-claims-by-class") { claim in
    claim.spec.volumeName.isEmpty ? [claim.className] : []
  }

  let name = "persistentvolume-binder-controller"
  let serviceAccount = "persistent-volume-binder"
  let eventSource = "persistentvolume-controller"
  let queueName = "claims"

  let settings: StorageControllerSet.Settings
  /// A volume leaves the pool when a claim chooses it, so that claims do not all race for the smallest.
  var pool = VolumePool()
  /// The searches of the claims that wait, each for one version of its claim.
  var searches: [ObjectKey: (version: String, search: VolumePool.Search)] = [:]
  var standingEvents = StandingEvents()

  init(_ settings: StorageControllerSet.Settings) { self.settings = settings }

  func register(_ watches: inout Watches) {
    watches.index(Self.volumesByClaim)
    watches.index(Self.claimsByVolume)
    watches.index(Self.waitingClaimsByClass)
    watches.index(.podsByClaim)
    watches.observe(PersistentVolume.self)
    watches.watch(PersistentVolumeClaim.self) { old, new, cache in
      guard let key = (new ?? old)?.key else { return [] }
      return [key] + cache.keys(Self.volumesByClaim, key.description)
    }
    watches.watch(StorageClass.self) { old, new, cache in
      let classless = new?.isDefault == true ? cache.keys(Self.waitingClaimsByClass, "") : []
      return cache.keys(Self.waitingClaimsByClass, (new ?? old)?.name ?? "") + classless
    }
    // The event of a claim that waits for its first consumer names the pods that are not scheduled yet.
    watches.watch(Pod.self) { old, new, _ in
      guard old == nil, let new, new.spec.nodeName.isEmpty else { return [] }
      return new.claimKeys
    }
  }

  mutating func observe(_ change: CacheChange, in context: ReconcileContext) -> [ObjectKey] {
    guard let (old, new) = change.as(PersistentVolume.self) else { return [] }
    var keys =
      [change.key] + [old?.claimKey, new?.claimKey].compactMap { $0 }.filter { !$0.namespace.isEmpty }
    keys += context.cache.keys(Self.claimsByVolume, change.key.name)
    if let old { pool.remove(old) }
    if let new, VolumePool.isAvailable(new) || PlantedControllerBug.binderIgnoresClaimRef.isPlanted {
      pool.insert(new)
      // Many volumes that arrive together queue the waiting claims once.
      keys.append(ObjectKey(name: Self.classPrefix + new.className))
    }
    return keys
  }

  /// Returns the claims that may want a new volume of the class.
  private static func claims(waitingFor className: String, in cache: Cache) -> [ObjectKey] {
    if cache.get(StorageClass.self, name: className)?.delaysBinding == true { return [] }
    return cache.keys(waitingClaimsByClass, className)
  }

  mutating func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> Plan {
    if key.namespace.isEmpty, key.name.hasPrefix(Self.classPrefix) {
      var plan = Plan()
      let className = String(key.name.dropFirst(Self.classPrefix.count))
      for claim in Self.claims(waitingFor: className, in: context.cache) { plan.enqueue(claim) }
      return plan
    }
    if key.namespace.isEmpty {
      if let volume = context.cache.get(PersistentVolume.self, key) {
        return reconcile(volume, in: context.cache)
      }
    } else if let claim = context.cache.get(PersistentVolumeClaim.self, key) {
      return reconcile(claim, in: context.cache)
    }
    standingEvents.forget(key)
    searches[key] = nil
    return Plan()
  }

  mutating func resume(
    _ key: ObjectKey, at step: Step, responses: [APIResponse], in context: ReconcileContext
  ) -> Plan {
    var plan = Plan()
    guard let response = responses.first else { return plan }
    switch (step, response) {
    case (.take, .success): break
    case (.take(let volume), .failure(let status)):
      // If the volume has changed, that change puts it back or leaves it out.
      if context.cache.get(PersistentVolume.self, volume.key)?.resourceVersion == volume.resourceVersion,
        status.code != 409, status.code != 404
      {
        pool.insert(volume)
        for other in Self.claims(waitingFor: volume.className, in: context.cache) where other != key {
          plan.enqueue(other, after: .seconds(1))
        }
        plan.retry(because: "cannot bind volume \(volume.name): \(status.message)")
      } else {
        plan.requeue(after: .zero)
      }
    case (.confirmLoss(let claim), .success(let json)):
      // Otherwise the cache is behind, and its next change queues the claim.
      if let reference = PersistentVolume(json).spec.claimRef, reference.uid != claim.uid {
        plan = Self.loss(of: claim, .misbound)
      }
    case (.confirmLoss(let claim), .failure(let status)) where status.code == 404:
      plan = Self.loss(of: claim, .volumeDeleted)
    case (.confirmRelease(let volume), .success(let json)):
      if json.uid == volume.spec.claimRef?.uid {
        // The claim can come and go without the cache ever showing it, if the watch has to list again.
        plan.requeue(after: .seconds(5))
      } else {
        plan = Self.release(volume)
      }
    case (.confirmRelease(let volume), .failure(let status)) where status.code == 404:
      plan = Self.release(volume)
    case (_, .failure(let status)):
      plan.retry(because: "cannot confirm that a binding has ended: \(status.message)")
    }
    return plan
  }
}
