package import ComponentHost
internal import KubeObject
internal import KubeTypes

/// An instance that the caller knows of, as `tern up` knows its processes.
package struct KnownInstance: Equatable, Sendable {
  /// The name with which its identity in the Lease starts.
  package var name: String
  package var role: ComponentRole
  package var isRunning: Bool

  package init(name: String, role: ComponentRole, isRunning: Bool) {
    self.name = name
    self.role = role
    self.isRunning = isRunning
  }
}

struct LeaseRecord: Sendable {
  let name: String
  /// The name of the instance that holds it, or nil if it was released.
  let holder: String?
  /// A cloud's own manager may hold the former Lease, too.
  let isTerns: Bool
  let acquireTime: Int64?
  let renewTime: Int64
  /// In milliseconds.
  let duration: Int64
  let transitions: Int
  /// When the last renewal was seen, by the monitor's clock.
  var seenAt: Int64 = 0

  init(_ lease: Lease) {
    let spec = lease.spec
    name = lease.name.cut(to: TextLimit.name)
    holder = spec.holderIdentity.flatMap {
      $0.isEmpty
        ? nil : InstanceLease.instanceName(in: $0.cut(to: 2 * TextLimit.name)).cut(to: TextLimit.name)
    }
    isTerns = Candidacy.isTerns(spec.holderIdentity ?? "")
    acquireTime = spec.acquireTime?.milliseconds
    renewTime = spec.renewTime?.milliseconds ?? 0
    duration = Int64(min(max(spec.leaseDurationSeconds ?? 0, 0), 86_400)) * 1000
    transitions = spec.leaseTransitions ?? 0
  }

  func isHeld(at now: Int64) -> Bool { holder != nil && now - seenAt <= duration }
}

/// The Leases of leader elections and of instances, and what they say of the components.
///
/// As in the election itself, a Lease expires when it has not been seen to change for its duration, so the
/// clocks of the components need not agree with the monitor's.
struct LeaseTable: Sendable {
  /// A listed Lease that is older than this, in milliseconds, counts as expired until it is seen to change.
  private static let clockTolerance: Int64 = 60_000
  /// An instance that stopped is shown for this many milliseconds.
  private static let retention: Int64 = 3_600_000
  private static let maxLeases = 1000

  private var records: [String: LeaseRecord] = [:]
  var knownInstances: [KnownInstance] = []

  mutating func apply(_ change: Observation.Change<LeaseRecord>, at now: Int64) {
    switch change {
    case .replace(let leases):
      let old = records
      records = [:]
      for lease in leases {
        put(lease, after: old[lease.name], seenAt: min(now, lease.renewTime + Self.clockTolerance))
      }
    case .put(let lease):
      put(lease, after: records[lease.name], seenAt: now)
    case .remove(let lease):
      records[lease.name] = nil
    }
  }

  /// `isCurrent` says whether the Leases are being watched.
  func components(isCurrent: Bool, at now: Int64) -> [KubeView.Component] {
    ComponentRole.allCases.compactMap { role in
      let component = component(role, isCurrent: isCurrent, at: now)
      return role == .cloudControllerManager && component.instances.isEmpty ? nil : component
    }
  }

  private mutating func put(_ lease: LeaseRecord, after old: LeaseRecord?, seenAt: Int64) {
    let isElection =
      lease.name == ComponentRole.formerCloudLease
      || ComponentRole.allCases.contains { $0.lease == lease.name }
    let isInstance = ComponentRole.allCases.contains {
      lease.name.hasPrefix(InstanceLease.prefix(for: $0.lease))
    }
    guard isElection || (isInstance && (old != nil || records.count < Self.maxLeases)) else { return }
    var lease = lease
    lease.seenAt = seenAt
    if let old, old.renewTime == lease.renewTime { lease.seenAt = old.seenAt }
    records[lease.name] = lease
  }

  private func component(_ role: ComponentRole, isCurrent: Bool, at now: Int64) -> KubeView.Component {
    var states: [String: KubeView.Instance.State] = [:]
    let prefix = InstanceLease.prefix(for: role.lease)
    for lease in records.values where lease.name.hasPrefix(prefix) && now - lease.seenAt < Self.retention {
      guard let name = lease.holder else { continue }
      states[name] = !isCurrent ? .unknown : lease.isHeld(at: now) ? .standby : .stopped
    }
    let known = knownInstances.filter { $0.role == role }
    for instance in known { states[instance.name] = isCurrent ? .standby : .unknown }
    let standbysKnown = !states.isEmpty
    let former = role == .cloudControllerManager ? records[ComponentRole.formerCloudLease] : nil
    var election = records[role.lease]
    if let former, former.isTerns, election?.isHeld(at: now) != true { election = former }
    if let election, let holder = election.holder {
      states[holder] = !isCurrent ? .unknown : election.isHeld(at: now) ? .active : .expired
    }
    for instance in known where !instance.isRunning { states[instance.name] = .stopped }

    func rank(_ state: KubeView.Instance.State) -> Int { state == .active ? 0 : state == .stopped ? 2 : 1 }
    let shown = states.smallest(KubeView.maxInstances) { (rank($0.value), $0.key) < (rank($1.value), $1.key) }
    let instances = shown.sorted { $0.key < $1.key }.map {
      KubeView.Instance(
        name: $0.key, state: $0.value, since: $0.value == .active ? election?.acquireTime : nil)
    }
    return KubeView.Component(
      role: role.rawValue, transitions: election?.transitions ?? 0, standbysKnown: standbysKnown,
      instances: instances)
  }
}
