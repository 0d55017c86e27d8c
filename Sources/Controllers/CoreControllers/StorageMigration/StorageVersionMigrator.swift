internal import ControllerRuntime
internal import KubeClient
internal import KubeHelpers
internal import KubeObject
internal import KubeSchema
internal import KubeTypes

/// Carries out StorageVersionMigrations (KEP-4192): every object of a resource is written again, and so is stored in
/// the current version and under the current encryption key.
///
/// Its keys are the resources to migrate. The migrations of one resource run one at a time, the oldest first. Each
/// records the resource version at its start, and sends an empty patch for every object that is no newer. A conflict
/// means that somebody else has written or deleted the object since, which is as good. After an error that may pass,
/// or under a new leader, it lists again, and so skips what has been rewritten.
///
/// All pages are listed before the first patch, because the patches may take longer than a `continue` token lasts.
struct StorageVersionMigrator: Reconciler {
  struct Run: Sendable {
    let migration: StorageVersionMigration
    let target: DiscoveredResource
    /// The objects that are still to be rewritten.
    var remaining: ArraySlice<Version> = []
  }

  struct Version: Sendable {
    let key: ObjectKey
    let uid: String
    let resourceVersion: String
  }

  enum Step: Sendable {
    /// The response is the resource's definition, before the migration begins or after it has ended.
    case readDefinition(StorageVersionMigration)
    case discovered(StorageVersionMigration)
    case listed(Run)
    case patched(Run)
  }

  private static let requiredVerbs: Set = ["list", "patch", "update"]
  /// How long after its creation a migration waits for its resource to be served.
  private static let discoveryPeriod = Duration.seconds(60)
  private static let pageSize = 500
  private static let concurrentPatches = 16

  let name = "storage-version-migrator-controller"

  func register(_ watches: inout Watches) {
    watches.watch(StorageVersionMigration.self) { old, new, _ in
      (new ?? old).map { [ObjectKey(name: $0.target.description)] } ?? []
    }
  }

  func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> ReconcilePlan<Step> {
    let migrations = context.cache.list(StorageVersionMigration.self).filter {
      $0.target.description == key.name
    }
    let oldestWaiting = migrations.filter { !$0.hasEnded }.min {
      ($0.metadata.creationTimestamp?.seconds ?? 0, $0.name) < (
        $1.metadata.creationTimestamp?.seconds ?? 0, $1.name
      )
    }
    guard let migration = migrations.first(where: { $0.holds(.running) }) ?? oldestWaiting else {
      return ReconcilePlan()
    }
    return migration.holds(.running) && !migration.hasEnded
      ? .awaiting(.discovery, then: .discovered(migration))
      : .awaiting(MigratedDefinition.request(for: migration.target), then: .readDefinition(migration))
  }

  func resume(_ key: ObjectKey, at step: Step, responses: [APIResponse], in context: ReconcileContext)
    -> ReconcilePlan<Step>
  {
    do throws(APIStatus) {
      switch step {
      case .readDefinition(let migration):
        let isBuiltIn = responses.first?.failure?.isNotFound == true
        return beginOrEnd(
          migration, isBuiltIn ? nil : MigratedDefinition(try responses.first.body()), at: context.now)
      case .discovered(let migration):
        return find(migration, in: Discovery(try responses.first.body().array ?? []), at: context.now)
      case .listed(let run):
        return collect(try responses.first.body(), into: run, in: context)
      case .patched(let run):
        guard let failure = responses.compactMap(\.failure).first(where: { !$0.isConflict }) else {
          return patchNext(of: run, in: context)
        }
        if failure.code >= 500 || failure.isCancelled || [401, 408, 429].contains(failure.code) {
          throw failure
        }
        return fail(
          run.migration, "migration encountered unhandled error: \(failure.message)", at: context.now)
      }
    } catch {
      return .retrying(after: error)
    }
  }

  /// The definition is written first, so that a failure in between repeats both writes.
  private func beginOrEnd(
    _ migration: StorageVersionMigration, _ definition: MigratedDefinition?, at now: Timestamp
  )
    -> ReconcilePlan<Step>
  {
    var plan = ReconcilePlan<Step>()
    if migration.hasEnded {
      if let request = definition?.end(hasSucceeded: migration.holds(.succeeded), at: now) {
        plan.send(request)
      }
      let ended = migration.setting(
        .running, to: .false, reason: "MigrationCompleted", message: "Migration completed", at: now)
      plan.send(.updateStatus(ended))
    } else {
      if let definition { plan.send(definition.begin(migration, at: now)) }
      let running = migration.setting(
        .running, reason: "MigrationRunning", message: "The migration is running", at: now)
      plan.send(.updateStatus(running))
    }
    return plan
  }

  private func find(_ migration: StorageVersionMigration, in discovery: Discovery, at now: Timestamp)
    -> ReconcilePlan<Step>
  {
    guard let target = discovery.preferred.first(where: { $0.resource.groupResource == migration.target })
    else {
      guard now.elapsed(since: migration.metadata.creationTimestamp ?? now) < Self.discoveryPeriod else {
        return fail(migration, "resource does not exist in discovery", at: now)
      }
      var plan = ReconcilePlan<Step>()
      plan.requeue(after: .seconds(5))
      return plan
    }
    guard target.verbs.isSuperset(of: Self.requiredVerbs) else {
      return fail(migration, "resource \(migration.target) does not support list, patch and update", at: now)
    }
    return list(Run(migration: migration, target: target))
  }

  private func list(_ run: Run, after continuation: String = "") -> ReconcilePlan<Step> {
    // The first list only finds out the current resource version.
    var options = ListOptions(limit: run.migration.status.resourceVersion.isEmpty ? 1 : Self.pageSize)
    options.continuation = continuation
    options.onlyMetadata = true
    return .awaiting(.list(run.target.resource, options), then: .listed(run))
  }

  private func collect(_ page: JSONValue, into run: Run, in context: ReconcileContext) -> ReconcilePlan<Step>
  {
    var run = run
    let recorded = run.migration.status.resourceVersion
    let start = recorded.isEmpty ? page.string(at: "metadata", "resourceVersion") : recorded
    guard let newest = UInt64(start) else {
      return fail(
        run.migration, "the resource version of \(run.migration.target) is no number", at: context.now)
    }
    guard !recorded.isEmpty else {
      var plan = ReconcilePlan<Step>()
      plan.send(.updateStatus(run.migration.with { $0.status.resourceVersion = start }))
      return plan
    }
    for object in page.array(at: "items").map({ Unstructured($0) })
    where UInt64(object.resourceVersion) ?? 0 <= newest {
      run.remaining.append(Version(key: object.key, uid: object.uid, resourceVersion: object.resourceVersion))
    }
    let continuation = page.string(at: "metadata", "continue")
    return continuation.isEmpty ? patchNext(of: run, in: context) : list(run, after: continuation)
  }

  private func patchNext(of run: Run, in context: ReconcileContext) -> ReconcilePlan<Step> {
    var (run, plan) = (run, ReconcilePlan<Step>())
    // Deleting a migration stops it.
    guard context.cache.get(StorageVersionMigration.self, run.migration.key)?.uid == run.migration.uid else {
      return plan
    }
    guard !run.remaining.isEmpty else {
      let succeeded = run.migration.setting(
        .succeeded, reason: "StorageVersionMigrationSucceeded", message: "", at: context.now)
      plan.send(.updateStatus(succeeded))
      return plan
    }
    let requests = run.remaining.prefix(Self.concurrentPatches).map { emptyPatch(of: $0, in: run.target) }
    run.remaining.removeFirst(requests.count)
    return .awaiting(requests, then: .patched(run))
  }

  /// With the UID, an object that is gone causes a conflict and is not created again.
  private func emptyPatch(of object: Version, in target: DiscoveredResource) -> APIRequest {
    let patch: JSONValue = [
      "apiVersion": .string(target.kind.apiVersion), "kind": .string(target.kind.kind),
      "metadata": ["resourceVersion": .string(object.resourceVersion)],
    ]
    var request = APIRequest.patch(target.resource, object.key, uid: object.uid, .apply, patch)
    request.parameters["fieldManager"] = name
    request.onlyMetadata = true
    return request
  }

  private func fail(_ migration: StorageVersionMigration, _ message: String, at now: Timestamp)
    -> ReconcilePlan<Step>
  {
    var plan = ReconcilePlan<Step>()
    let failed = migration.setting(
      .failed, reason: "StorageVersionMigrationFailed", message: shortened(message), at: now)
    plan.send(.updateStatus(failed))
    return plan
  }
}
