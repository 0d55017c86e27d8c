import ControllerRuntime
import KubeObject
import KubeTypes
import Testing

@testable import Kubelet

@Suite struct NodeLeaseTests {
  private var lease = NodeLease(duration: .seconds(40), phase: 0)
  private var effects = KubeletEffects()

  /// Returns the duration that the renewal states.
  private mutating func renew(at seconds: Int) -> Int? {
    let time = ComponentTime(now: Timestamp(seconds: 0, nanoseconds: 0), uptime: .seconds(seconds))
    return lease.takeRequest(for: Node(), at: time)?.body.flatMap { Lease($0).spec.leaseDurationSeconds }
  }

  @Test mutating func `a short Lease is stated as it is configured`() {
    lease = NodeLease(duration: .seconds(4), phase: 0)
    start()

    let stated = renew(at: 1)

    #expect(stated == 4)
  }

  private mutating func start() {
    lease.start(isNew: false, at: .zero, &effects)
    effects = KubeletEffects()
  }

  @Test mutating func `a node that is called silent renews at once, and often until the label goes`() {
    start()

    for _ in 0..<2 { lease.setUrgent(true, at: .seconds(1), &effects) }
    lease.wake(at: ComponentTime(now: Timestamp(seconds: 0), uptime: .seconds(2)), &effects)
    lease.setUrgent(false, at: .seconds(2), &effects)
    lease.wake(at: ComponentTime(now: Timestamp(seconds: 0), uptime: .seconds(3)), &effects)

    #expect(effects.readyTasks.count == 3)
    #expect(effects.timers.map(\.uptime) == [.milliseconds(1400), .milliseconds(2400), .seconds(13)])
  }

  @Test mutating func `a renewal names the owner only until one has succeeded`() {
    let time = ComponentTime(now: Timestamp(seconds: 0, nanoseconds: 0), uptime: .zero)
    let responses: [APIResponse] = [.success([:]), .failure(.noSuchPath), .success([:]), .success([:])]
    var owners: [Int?] = []

    for response in responses {
      owners.append(
        lease.takeRequest(for: Node(), at: time)?.body.map { Lease($0).metadata.ownerReferences.count })
      lease.receive(response, at: .zero, &effects)
    }

    #expect(owners == [1, 0, 1, 0])
  }
}
