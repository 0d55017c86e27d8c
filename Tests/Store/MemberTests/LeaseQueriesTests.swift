import NIOCore
import NIOPosix
import Testing

@testable import Member

@Suite struct LeaseQueriesTests {
  @Test func `a refused query waits longer each time, but not beyond its deadline`() {
    let start = NIODeadline.uptimeNanoseconds(0)
    var queries = LeaseQueries()
    queries.addWaiting(
      PendingLeaseQuery(
        lease: 7, renews: true, deadline: start + .milliseconds(150),
        eventLoop: MultiThreadedEventLoopGroup.singleton.next(), completion: { _ in }))

    var attempts: [Int64] = []
    for time: Int64 in 0...150 {
      for query in queries.takeWaiting(at: start + .milliseconds(time)) {
        attempts.append(time)
        queries.addRefused(query, at: start + .milliseconds(time))
      }
    }

    let waits = zip(attempts.dropFirst(), attempts).map(-).dropLast()
    #expect(waits.count >= 3 && zip(waits, waits.dropFirst()).allSatisfy(<) && attempts.last == 150)
    #expect(queries.takeAll().count == 1)
  }
}
