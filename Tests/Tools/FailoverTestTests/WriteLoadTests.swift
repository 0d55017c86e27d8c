import EtcdClient
import HTTP2
import Testing

@testable import FailoverTest

struct WriteLoadTests {
  private let lost = GRPCStatus(.deadlineExceeded, "no response")

  /// How many requests a revocation sends if the first ones fail like this.
  private func requests(failingWith failures: [GRPCStatus]) async -> Int {
    var count = 0
    await WriteLoad.revokeLease {
      count += 1
      if count <= failures.count { throw CallFailure(failures[count - 1], isSurelyUndone: false) }
    }
    return count
  }

  @Test func `a revocation is repeated until the lease is gone`() async {
    #expect(await requests(failingWith: []) == 1)
    #expect(await requests(failingWith: [lost, lost]) == 3)
    #expect(await requests(failingWith: [lost, GRPCStatus(.notFound, "requested lease not found")]) == 2)
  }

  @Test func `a store without a quorum does not hold up the end of a run`() async {
    #expect(await requests(failingWith: Array(repeating: lost, count: 100)) == 5)
  }
}
