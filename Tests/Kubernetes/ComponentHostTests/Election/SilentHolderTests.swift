import ComponentHost
import ControllerRuntime
import KubeObject
import KubeTypes
import Testing

/// The candidate runs on node b. No time passes, so the Lease never expires.
@Suite struct SilentHolderTests {
  private let time = ComponentTime(now: Timestamp(seconds: 100), uptime: .seconds(100))

  private static func node(_ name: String) -> PackedObject { Node.with { $0.metadata.name = name }.packed }

  /// Returns the Leases that a standby writes after these updates of the silent nodes.
  private func claims(holder: String = "a_1_x", isEnabled: Bool = true, after updates: [WatchUpdate])
    -> [Lease]
  {
    var settings = LeaderElection.Settings(
      lease: ObjectKey(namespace: "kube-system", name: "l"), identity: "b_2_y")
    settings.replacesSilentHolder = isEnabled
    var election = LeaderElection(settings)
    let lease = Lease.with {
      $0.metadata.resourceVersion = "7"
      $0.spec.holderIdentity = holder
      $0.spec.leaseDurationSeconds = 2
    }
    let started = election.handle(.started, at: time)
    var outputs = election.handle(.watch(SubscriptionID(1), .put(lease.packed)), at: time)
    for case .subscribe(let id, let selection) in started where selection.labelSelector == "tern.dev/silent" {
      for update in updates { outputs += election.handle(.watch(id, update), at: time) }
    }
    var leases: [Lease] = []
    for case .send(_, let request, _) in outputs {
      if let body = request.body { leases.append(Lease(body)) }
    }
    return leases
  }

  @Test func `the Lease of a silent holder is claimed at once, with a new fence`() {
    let leases = claims(after: [.put(Self.node("a")), .put(Self.node("c"))])

    #expect(leases.map(\.spec.holderIdentity) == ["b_2_y"])
    #expect(leases.first?.spec.leaseTransitions == 1)
    #expect(leases.first?.resourceVersion == "7")
  }

  @Test(arguments: [("a_1_x", false), ("a_x", true), ("ab_1_x", true)])
  func `a standby waits without the setting, for upstream's holder, and for one elsewhere`(
    holder: String, isEnabled: Bool
  ) {
    #expect(claims(holder: holder, isEnabled: isEnabled, after: [.put(Self.node("a"))]).isEmpty)
  }

  @Test func `a standby waits while its own node is silent too`() {
    let both = WatchUpdate.replace([Self.node("a"), Self.node("b")], resourceVersion: "1")

    #expect(claims(after: [both]).isEmpty)
    #expect(claims(after: [both, .remove(Self.node("b"))]).count == 1)
    #expect(claims(after: [both, .remove(Self.node("a")), .remove(Self.node("b"))]).isEmpty)
  }
}
