import Dispatch
import Synchronization
import TestSupport
import Testing

@testable import Forwarding

@Suite("Looking up the names of nodes")
struct HostResolverTests {
  /// A name server that does not respond for names that begin with `slow`, until it is released.
  private final class NameServer: Sendable {
    let queries = Mutex<[String]>([])
    private let gate = DispatchGroup()

    init() { gate.enter() }

    func release() { gate.leave() }

    func lookUp(_ name: String) -> String? {
      queries.withLock { $0.append(name) }
      if name.hasPrefix("slow") { gate.wait() }
      return name == "unknown" ? nil : "10.0.0.5"
    }
  }

  @Test("Names that hang do not delay another")
  func slowNames() async throws {
    let server = NameServer()
    let resolver = HostResolver(timeout: .seconds(600), lookUp: server.lookUp)
    let slow = (0..<8).map { number in Task { await resolver.address(of: "slow-\(number)") } }
    try await eventually { server.queries.withLock(\.count) == 8 }

    #expect(await resolver.address(of: "node") == "10.0.0.5")
    #expect(await resolver.address(of: "unknown") == nil)

    server.release()
    for task in slow { #expect(await task.value == "10.0.0.5") }
  }

  @Test("Callers of a name that hangs time out and share one lookup, and the lookups are limited")
  func timeout() async throws {
    let server = NameServer()
    defer { server.release() }
    let resolver = HostResolver(timeout: .milliseconds(1), maxLookups: 1, lookUp: server.lookUp)

    for name in ["slow", "slow", "node"] { #expect(await resolver.address(of: name) == nil) }

    try await eventually { !server.queries.withLock(\.isEmpty) }
    #expect(server.queries.withLock { $0 } == ["slow"])
  }
}
