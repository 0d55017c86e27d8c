import ControllerRuntime
import KubeObject
import KubeTypes
import Testing

@testable import KubeProxy

@Suite struct RefusalTests {
  private var harness: ProxyHarness
  private var events: [String] = []

  /// Four Services, and an nft that refuses the port 13.
  init() throws {
    harness = try ProxyHarness(services: (1...4).map { try service("s\($0)", number: $0) })
    harness.refuses = { $0.changes.contains { $0.frontend.port == 13 && $0.new != nil } }
  }

  /// Lets the time pass, and returns the updates and trials.
  @discardableResult
  private mutating func run(seconds: Int) -> [ProxyUpdate] {
    var updates: [ProxyUpdate] = []
    for _ in 0..<seconds {
      harness.uptime += .seconds(1)
      for case .event(let event) in harness.proxy.handle(.timer, at: harness.time) {
        events.append(event.message)
      }
      while let update = harness.settle() { updates.append(update) }
    }
    return updates
  }

  private mutating func put(_ number: Int, port: Int, _ more: String = "") throws {
    harness.deliver(
      .put(try service("s\(number)", number: number, port: "port: \(port)", more)), to: .services)
  }

  private var ports: [String] { harness.routes.keys.sorted().map { String($0.dropFirst(8).dropLast(4)) } }

  @Test mutating func `a refused Service is left out with an event, and the others are updated`() throws {
    try put(2, port: 13)
    try put(3, port: 81)

    run(seconds: 3)

    #expect(ports == ["1:80", "3:81", "4:80"])
    #expect(events.map { $0.hasPrefix("nft refuses the rules of Service default/s2,") } == [true])
  }

  @Test mutating func `its changes get a trial of their own, and bring it back once they pass`() throws {
    try put(2, port: 13)
    run(seconds: 3)

    try put(2, port: 13, "sessionAffinity: ClientIP")
    let stillRefused = run(seconds: 3)
    try put(2, port: 82)
    let accepted = run(seconds: 3)

    #expect(stillRefused.map(\.isTrial) == [true] && accepted.map(\.isTrial) == [true, false])
    #expect(ports == ["1:80", "2:82", "3:80", "4:80"] && events.count == 1)
  }

  @Test mutating func `it returns within a minute after the cause has passed`() throws {
    try put(2, port: 13)
    run(seconds: 3)

    harness.refuses = { _ in false }
    run(seconds: 61)

    #expect(ports == ["1:80", "2:13", "3:80", "4:80"] && harness.proxy.deadline == nil)
  }

  @Test mutating func `a trial that cannot be run ends the search without culprits`() throws {
    try put(2, port: 13)
    while harness.settle()?.layout == nil, harness.uptime < .seconds(10) {
      harness.uptime += .seconds(1)
      _ = harness.proxy.handle(.timer, at: harness.time)
    }
    harness.uptime += .seconds(10)
    _ = harness.proxy.handle(.timer, at: harness.time)
    try #require(harness.settle()?.isTrial == true)
    try #require(harness.proxy.takeEffects().map(\.isTrial) == [true])

    harness.proxy.trialFailed(at: harness.time)
    harness.refuses = { _ in false }

    #expect(run(seconds: 3).map(\.isTrial) == [false])
    #expect(ports == ["1:80", "2:13", "3:80", "4:80"] && events.isEmpty)
  }

  @Test func `only the exit status 1 is a refusal`() async throws {
    #expect(try await NFTablesForwarder.refusal(of: "", by: "true") == nil)
    #expect(try await NFTablesForwarder.refusal(of: "", by: "false") != nil)
    // `ls` exits with 2 at an option that it does not know.
    for name in ["ls", "/no/such/nft"] {
      await #expect(throws: (any Error).self) {
        try await NFTablesForwarder.refusal(of: "", by: name)
      }
    }
  }

  @Test mutating func `no Service is blamed while nft refuses everything`() throws {
    harness.refuses = { _ in true }
    try put(3, port: 81)
    run(seconds: 3)

    harness.refuses = { _ in false }
    run(seconds: 6)

    #expect(ports == ["1:80", "2:80", "3:81", "4:80"] && events.isEmpty)
  }

  @Test(arguments: [(1, 26), (1000, 70)])
  func `the trials that a namespace can cause are bounded`(refusedCount: Int, maxTrials: Int) {
    let keys = ["a", "b", "c"].flatMap { space in
      (0..<1000).map { ObjectKey(namespace: space, name: "\($0)") }
    }
    let bad = Set(keys[1000..<1000 + refusedCount])
    var (search, trials) = (CulpritSearch(among: keys), 0)

    while let group = search.next {
      search.record(refusal: group.contains(where: bad.contains) ? "no" : nil)
      trials += 1
    }

    #expect(Set(search.culprits.map(\.service)) == bad && trials <= maxTrials)
  }
}
