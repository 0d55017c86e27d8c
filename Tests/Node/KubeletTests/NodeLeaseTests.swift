import ControllerRuntime
import KubeObject
import KubeTypes
import Testing

@testable import Kubelet

@Suite struct NodeLeaseTests {
  private var lease = NodeLease(duration: .seconds(10), phase: 0)
  private var effects = KubeletEffects()

  /// Returns the duration that the renewal states.
  private mutating func renew(at seconds: Int) -> Int? {
    let time = ComponentTime(now: Timestamp(seconds: 0, nanoseconds: 0), uptime: .seconds(seconds))
    return lease.takeRequest(for: Node(), at: time)?.body.flatMap { Lease($0).spec.leaseDurationSeconds }
  }

  @Test mutating func `the Lease lasts longer while renewals are slow`() {
    var stated = [renew(at: 0)]

    lease.receive(.success([:]), at: .seconds(12), &effects)
    stated.append(renew(at: 13))
    lease.receive(.success([:]), at: .seconds(13), &effects)
    stated.append(renew(at: 16))

    #expect(stated == [10, 24, 10])
  }

  @Test mutating func `the wait for a response counts, unless it is a failure`() {
    var stated = [renew(at: 0), renew(at: 8), renew(at: 500)]

    for _ in stated { lease.receive(.failure(.timeout("no response")), at: .seconds(501), &effects) }
    stated.append(renew(at: 502))

    #expect(stated == [10, 16, 120, 10])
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
