import HTTP
import Synchronization
import Testing

@testable import APIServer

struct HealthChecksTests {
  @Test func `a failing probe runs its check once`() {
    let asked = Atomic(0)
    let health = HealthChecks()
    health.add(
      HealthChecks.Check("disk", .readiness) { "failure \(asked.add(1, ordering: .relaxed).newValue)" })

    let response = health.respond(path: "/readyz", query: QueryItems(nil))

    let count = asked.load(ordering: .relaxed)
    #expect(response?.code == 500)
    #expect(response?.text.contains("[-]disk failed") == true)
    #expect(count == 1)
  }

  @Test(arguments: 1...4)
  func `a cache may finish syncing in the middle of a probe`(failures: Int) {
    // Given a cache that is synced once its check has been asked so many times.
    let asked = Atomic(0)
    let health = HealthChecks()
    health.add(
      HealthChecks.Check("informer-sync/pods", .readiness) {
        asked.add(1, ordering: .relaxed).newValue <= failures ? "not synced" : nil
      })

    // When the server is probed until well after that.
    let codes = (0...failures).map { _ in
      health.respond(path: "/readyz/informer-sync", query: QueryItems(nil))?.code
    }

    // Then it is not ready at first, and ready in the end.
    #expect(codes.first == 500)
    #expect(codes.last == 200)
  }
}
