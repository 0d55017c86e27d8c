package import ControllerRuntime
internal import KubeObject
package import LeaseFencing

/// The elections that a process must win before it works: one, or two while the component's Lease changes its name.
///
/// Earlier releases know only the former Lease. So for as long as that Lease exists and is Tern's, a process first wins
/// it, and only then competes for the present one. client-go's `MultiLock` moved elections from Endpoints to Leases by
/// holding both, too. For example, A and B run 0.4.0, and A leads. B is upgraded, and waits for the former Lease. When A
/// stops for its own upgrade, B takes both Leases. Once no earlier release is left, somebody deletes the former Lease.
/// No process of this release creates it again, or takes it from other software.
///
/// Invariant: until the former Lease is deleted or taken by other software, at most one process of any release leads.
/// If an earlier release starts after that, the leader stands by as soon as its watch shows that release's claim.
package struct Candidacy: Component {
  private var present: LeaderElection
  /// Its requests and subscriptions have negative IDs outside this type.
  private var former: LeaderElection?
  private var isResigning = false

  package init(_ settings: LeaderElection.Settings) {
    present = LeaderElection(settings)
    guard let name = settings.formerLease else { return }
    var earlier = settings
    earlier.lease = ObjectKey(namespace: settings.lease.namespace, name: name)
    former = LeaderElection(earlier, yieldsToOtherSoftware: true)
    // Only a process that may read the present Lease takes the former one. Otherwise it would block all others.
    former?.resign()
  }

  /// Tern's identities are `NAME_PID_UUID`, and upstream's are `NAME_UUID`.
  package static func isTerns(_ identity: String) -> Bool {
    let parts = identity.split(separator: "_")
    return parts.count >= 3 && UInt32(parts[parts.count - 2]) != nil
  }

  /// The election for the former Lease, unless that is known to be unnecessary.
  private var prerequisite: LeaderElection? { former?.hasYielded == false ? former : nil }

  /// As `LeaderElection.leadsUntil`, for both Leases.
  package var leadsUntil: Duration? {
    guard let prerequisite, let until = present.leadsUntil else { return present.leadsUntil }
    return prerequisite.leadsUntil.map { min($0, until) }
  }

  /// A successor of an earlier release changes only the former Lease, so that Lease must fence the writes.
  package var fence: LeaseFence? { (prerequisite ?? present).fence }
  var term: Int { present.term }
  var hasResigned: Bool { present.hasResigned && former?.hasResigned != false }
  package var deadline: Duration? { [present.deadline, former?.deadline].compactMap(\.self).min() }

  package mutating func resign() {
    isResigning = true
    present.resign()
    former?.resign()
  }

  package mutating func handle(_ input: ComponentInput, at time: ComponentTime) -> [ComponentOutput] {
    let inputs = Self.route(input)
    let outputs = former?.handle(inputs.former, at: time) ?? []
    let competes = !isResigning && (prerequisite.map { $0.leadsUntil != nil } ?? true)
    if competes, present.isResigning { present.rejoin() }
    if !competes, !present.isResigning { present.resign() }
    let presentOutputs = present.handle(inputs.present, at: time)
    if !isResigning, present.isKnown, former?.isResigning == true { former?.rejoin() }
    return outputs.map(Self.negatingID) + presentOutputs
  }

  /// The election that an input does not concern only learns the time.
  private static func route(_ input: ComponentInput) -> (former: ComponentInput, present: ComponentInput) {
    switch input {
    case .watch(let id, let update) where id.rawValue < 0:
      (.watch(SubscriptionID(-id.rawValue), update), .timer)
    case .response(let id, let response) where id.rawValue < 0:
      (.response(RequestID(-id.rawValue), response), .timer)
    case .watch, .response: (.timer, input)
    default: (input, input)
    }
  }

  private static func negatingID(of output: ComponentOutput) -> ComponentOutput {
    switch output {
    case .subscribe(let id, let subscription): .subscribe(SubscriptionID(-id.rawValue), subscription)
    case .send(let id, let request, _): .send(RequestID(-id.rawValue), request)
    default: output
    }
  }
}
