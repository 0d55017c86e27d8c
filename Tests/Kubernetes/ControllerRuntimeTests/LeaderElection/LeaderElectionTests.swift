import HTTP
import KubeClient
import KubeObject
import NIOCore
import Synchronization
import Testing

@testable import ControllerRuntime

private let start = ContinuousClock.now
private let clock = Timestamp(seconds: 1_000_000)

/// Who leads, and whether ever two did.
private final class Leading: Sendable {
  struct State {
    var now = 0
    var most = 0
    var names: [String] = []
  }

  let state = Mutex(State())
  var names: [String] { state.withLock { $0.names } }

  func lead(_ name: String) async {
    state.withLock { state in
      state.now += 1
      state.most = max(state.most, state.now)
      state.names.append(name)
    }
    try? await Task.sleep(for: .seconds(60))
    state.withLock { $0.now -= 1 }
  }
}

@Suite(.timeLimit(.minutes(1))) struct Leases {
  private func claim(_ identity: String) -> LeaseClaim {
    LeaseClaim(namespace: "kube-system", name: "it", identity: identity, duration: 15, start)
  }

  private func written(_ lease: JSONValue?, _ version: Int) -> JSONValue {
    var lease = lease ?? [:]
    lease.set("metadata", "resourceVersion", to: .string(String(version)))
    return lease
  }

  @Test(
    "given a holder, when its lease stops changing for its duration by the own clock, then another takes it")
  func takeover() {
    var one = claim("one")
    let first = written(one.claim(start, clock), 1)
    one.saw(first, start)
    #expect(one.isMine && first.at("spec", "leaseTransitions")?.int == 0)

    // The holder's clock is years off: it must not matter.
    var other = claim("other")
    other.saw(first, start + .seconds(3))
    #expect(other.claim(start + .seconds(17), clock) == nil)
    let renewed = written(one.claim(start + .seconds(10), clock.adding(seconds: 10)), 2)
    other.saw(renewed, start + .seconds(17))
    #expect(other.claim(start + .seconds(31), clock) == nil)
    let taken = other.claim(start + .seconds(32), clock)
    #expect(taken?.at("spec", "holderIdentity")?.string == "other")
    #expect(taken?.at("spec", "leaseTransitions")?.int == 1 && taken?.resourceVersion == "2")
  }

  @Test("given a lease that was given back, then it is free at once")
  func release() {
    var one = claim("one")
    one.saw(written(one.claim(start, clock), 1), start)
    var other = claim("other")
    other.saw(written(one.release(clock), 2), start)
    #expect(other.claim(start, clock) != nil)
    #expect(other.release(clock) == nil)
  }

  @Test("given two candidates, when the leader ends, then the other leads, and never both do")
  func election() async throws {
    let cluster = FakeCluster()
    let server = try await cluster.serve()
    let config = KubeConfig(server: ServerAddress(host: "127.0.0.1", port: server.port, isSecure: false))
    let client = try KubeClient(config, group: clientGroup)
    let leading = Leading()
    var timing = LeaderElection.Timing()
    timing.retryPeriod = 1
    let candidates = ["one", "other"].map { LeaderElection(client, name: "it", identity: $0, timing: timing) }
    let one = Task { await candidates[0].run { await leading.lead("one") } }
    #expect(await eventually { leading.names == ["one"] })
    let other = Task { await candidates[1].run { await leading.lead("other") } }
    try await Task.sleep(for: .milliseconds(200))
    #expect(cluster.objects("leases")["kube-system/it"]?.at("spec", "holderIdentity")?.string == "one")
    one.cancel()
    #expect(await eventually { leading.names == ["one", "other"] })
    other.cancel()
    await other.value
    #expect(leading.state.withLock { $0.most == 1 && $0.now == 0 })
    #expect(cluster.objects("leases")["kube-system/it"]?.at("spec", "holderIdentity")?.string == "")
    client.close()
    await server.drain(deadline: .now() + .seconds(1))
  }
}
