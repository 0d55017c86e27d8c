import FailureDetection
import KubeObject
import Testing

@testable import APIServer

@Suite struct EndpointRemovalsTests {
  /// Two servers and their store.
  private final class Script {
    let own = KubernetesEndpoints.Server(address: IPAddress(.v4, 1), port: 6443)
    let other = KubernetesEndpoints.Server(address: IPAddress(.v4, 2), port: 6443)
    private var removals = EndpointRemovals()
    private var entries: [KubernetesEndpoints.Server: ServerEntry] = [:]
    private var revision: Int64 = 0
    private var now = Duration.zero

    init() {
      for server in [own, other] { write(server, server.lease) }
      _ = run(.use, for: 31_000)
    }

    func write(_ server: KubernetesEndpoints.Server, _ value: JSONValue?) {
      revision += 1
      entries[server] = value.flatMap { ServerEntry($0, modRevision: revision) }
      removals.record(Array(entries.values), own: own)
    }

    func run(_ verdict: PeerVerdict, for milliseconds: Int, isFit: Bool = true) -> [String] {
      (0..<milliseconds / 100).flatMap { _ in
        now += .milliseconds(100)
        removals.observe([(other, verdict)], isFit: isFit, at: now)
        return removals.due(at: now).map { removal in
          write(removal.server, removal.cuts ? removal.server.failureReport : nil)
          return removal.cuts ? "report" : "delete"
        }
      }
    }
  }

  private let script = Script()

  @Test func `a paused server leaves each time, and is never reported`() {
    for _ in 0..<3 {
      #expect(script.run(.avoid, for: 1500) == ["delete"])
      script.write(script.other, script.other.lease)
      #expect(script.run(.avoid, for: 500).isEmpty && script.run(.use, for: 100).isEmpty)
    }
  }

  @Test func `a lost server is reported once`() {
    #expect(script.run(.avoid, for: 1800) + script.run(.cut, for: 1000) == ["delete", "report"])

    script.write(script.other, nil)

    #expect(script.run(.cut, for: 1000).isEmpty)
  }

  @Test func `a server that puts itself back is not cut until its lease expires`() {
    _ = script.run(.avoid, for: 100)
    script.write(script.other, script.other.lease)
    #expect(script.run(.cut, for: 10_000).isEmpty)

    script.write(script.other, nil)

    #expect(script.run(.cut, for: 4900).isEmpty)
    #expect(script.run(.cut, for: 1000) == ["report"])
  }

  @Test func `an unfit server gets five seconds to drain`() {
    #expect(script.run(.drain, for: 5000) == ["delete"])
    #expect(script.run(.drain, for: 100) == ["report"])
  }

  @Test func `it gets ten more if this one has just been unfit, since it then drains later`() {
    _ = script.run(.use, for: 100, isFit: false)

    #expect(script.run(.drain, for: 15_000) == ["delete"])
    #expect(script.run(.drain, for: 100) == ["report"])
  }

  @Test func `a server that returns from a partition removes nobody`() {
    #expect(script.run(.cut, for: 5000, isFit: false).isEmpty)

    script.write(script.own, nil)
    script.write(script.own, script.own.lease)

    #expect(script.run(.cut, for: 1000).isEmpty)
  }
}
