internal import ControllerRuntime
internal import InMemoryCluster
internal import KubeObject
internal import KubeSchema
internal import KubeTypes
internal import Kubelet
internal import LeaseFencing

/// Checks one or two invariants at each write. It uses nothing of the controllers' code.
protocol WriteCheck {
  /// `audit.history` already has the write.
  mutating func check(_ write: Write, in audit: Audit)
}

/// What a check reads and reports to.
struct Audit {
  let world: World
  let history: History
  let containers = ContainerHistory()

  var cluster: InMemoryCluster { world.cluster }
}

/// Sees each request that reaches the API server, and runs the checks on its writes. It does the same for the
/// runtime calls of kubelets.
final class Auditor {
  private(set) var requests = 0
  private(set) var writes = 0
  private(set) var runtimeChanges = 0
  /// The last write request other than of a Lease, even if it failed or changed nothing.
  private(set) var lastWrite = (uptime: Duration.zero, text: "", name: "")
  private let audit: Audit
  private var checks: [any WriteCheck] = [
    PodCountCheck(), RolloutCheck(), OrdinalCheck(), BudgetCheck(), PlacementCheck(), DeletionCheck(),
    JobCountCheck(), VolumeCheck(), PodCIDRCheck(), PodStatusCheck(), MountCheck(), DeviceCheck(),
  ]
  private var evictions = NodeEvictionCheck()

  init(_ world: World) { audit = Audit(world: world, history: History(world)) }

  func observe(_ record: RequestRecord) {
    let world = audit.world
    if record.request.resource == Lease.resource {
      if record.request.isWrite, record.failure == nil {
        evictions.noteHeartbeat(of: record.sender.process, at: world.activeTime)
      }
      return
    }
    let isDeposed = world.managers.isDeposed(record.sender) || world.schedulers.isDeposed(record.sender)
    world.story.record(record, isDeposed: isDeposed)
    requests += 1
    if record.request.isWrite { lastWrite = (record.uptime, record.description, record.request.key.name) }
    if let failure = record.failure { check(failure, of: record) }
    checkFence(of: record, isDeposed: isDeposed)
    for change in record.changes {
      writes += 1
      let isPod = change.resource == Pod.resource
      let write = Write(
        change: change, author: author(record.sender), subresource: record.request.subresource,
        pod: isPod ? (change.old.map(PodFacts.init), change.new.map(PodFacts.init)) : (nil, nil))
      audit.history.add(write)
      for index in checks.indices { checks[index].check(write, in: audit) }
      evictions.check(write, in: audit)
    }
  }

  func observe(_ event: MachineEvent, on machine: SimulatedMachine) {
    audit.world.story.record(event, on: machine.name)
    switch event {
    case .submitted(let call):
      StopCheck(call, on: machine, audit).check()
    case .performed(let call, let before):
      StartCheck(call, on: machine, audit).check(before: before)
      MountCheck.check(call, on: machine, audit)
      if case .probe = call.operation {} else { runtimeChanges += 1 }
    case .changed, .lost:
      runtimeChanges += 1
    case .driverActed(let call, let problem):
      MountCheck.check(call, problem: problem, on: machine, audit)
      runtimeChanges += 1
    case .finished:
      break
    }
    audit.containers.add(event, on: machine, audit)
  }

  private func checkFence(of record: RequestRecord, isDeposed: Bool) {
    let (world, name) = (audit.world, record.request.key.name)
    if isDeposed, !record.changes.isEmpty {
      world.violate(.fencing, "`\(record)` of the deposed \(record.sender.process) was applied", about: name)
    }
    guard record.failure?.reason == LeaseFence.refusalReason else { return }
    world.reach(.writeOfDeposedLeader)
    if !isDeposed { world.violate(.fencing, "`\(record)` of the leader was refused", about: name) }
  }

  /// A component never sends what validation rejects. The exceptions are patches that rest on a state that has
  /// passed, which the API reports as invalid: another UID, a failed test, or a deletion that has begun.
  private func check(_ failure: APIStatus, of record: RequestRecord) {
    if failure.code == 409 { audit.world.reach(.conflict) }
    if failure.code == 429 { audit.world.reach(.evictionRefused) }
    guard !record.sender.process.isEmpty, [400, 405, 415, 422, 500].contains(failure.code) else { return }
    if case .patch = record.request.verb,
      Self.failedPreconditions.contains(where: { failure.message.contains($0) })
    {
      return
    }
    audit.world.violate(
      .validRequests, "`\(record)` was rejected: \(failure.message)", about: record.request.key.name)
  }

  private static let failedPreconditions = ["metadata.uid", "testing value", "no new finalizers"]

  private func author(_ sender: RequestRecord.Sender) -> Write.Author {
    if sender.process.isEmpty { return .user }
    if let account = sender.serviceAccount { return .controller(account) }
    if audit.world.managers.replicas.contains(where: { $0.name == sender.process }) { return .controller("") }
    let isScheduler = audit.world.schedulers.replicas.contains { $0.name == sender.process }
    return isScheduler ? .scheduler : .node(sender.process)
  }
}
