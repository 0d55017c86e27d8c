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

  @Test mutating func `a short Lease is stated as it is configured`() {
    lease = NodeLease(duration: .seconds(4), phase: 0)
    start()

    let stated = renew(at: 1)

    #expect(stated == 4)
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

  /// The first renewal is sent at 0 s.
  private mutating func start(latency: Int = 0) {
    lease.start(isNew: false, at: .zero, &effects)
    _ = renew(at: 0)
    lease.receive(.success([:]), at: .seconds(latency), &effects)
    effects = KubeletEffects()
  }

  /// Sends the renewals that the Lease has asked for, and returns what they state.
  private mutating func sendReady(at seconds: Int) -> [Int?] {
    exchange(&effects, with: KubeletEffects()).readyTasks.map { _ in renew(at: seconds) }
  }

  @Test(arguments: [(0, 40, 10), (8, 40, 24), (30, 60, 90)])
  mutating func `an exit lengthens the Lease, and waits longer for a slower API`(
    latency: Int, stated: Int, deadline: Int
  ) {
    start(latency: latency)

    lease.beginExit(at: .seconds(latency), &effects)

    #expect(sendReady(at: latency) == [stated])
    #expect(lease.delaysExit(at: .seconds(deadline - 1)) && !lease.delaysExit(at: .seconds(deadline)))
  }

  @Test mutating func `a renewal that may have undone the long Lease is followed by another`() {
    start()
    _ = renew(at: 2)
    lease.beginExit(at: .seconds(2), &effects)
    var stated = [sendReady(at: 2)]

    for _ in 0..<3 {
      lease.receive(.success([:]), at: .seconds(3), &effects)
      stated.append(sendReady(at: 3))
    }

    #expect(stated == [[40], [], [40], []])
    #expect(!lease.delaysExit(at: .seconds(3)))
  }

  @Test mutating func `an API that refuses does not delay the exit`() {
    start()
    lease.beginExit(at: .zero, &effects)

    for _ in 0..<3 {
      #expect(sendReady(at: 0) == [40])
      lease.receive(.failure(.noSuchPath), at: .zero, &effects)
    }

    #expect(effects.readyTasks.isEmpty && !lease.delaysExit(at: .zero))
  }

  @Test(arguments: [4, 40, 300])
  mutating func `an exit leaves a short or long Lease alone`(seconds: Int) {
    lease = NodeLease(duration: .seconds(seconds), phase: 0)
    start()

    lease.beginExit(at: .zero, &effects)

    #expect(effects.readyTasks.isEmpty && !lease.delaysExit(at: .zero))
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
