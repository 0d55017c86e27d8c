import KubeObject
import Testing

@testable import ClusterDNS

@Suite struct ForwardingLimitTests {
  private var limit = ForwardingLimit()

  /// Returns how many more queries the client gets.
  private mutating func fill(_ domain: DomainName, client: UInt128 = 1) -> Int {
    (0..<600).count { _ in limit.acquire(for: IPAddress(.v4, client), in: domain) }
  }

  @Test mutating func `a full domain leaves the others their whole limit`() {
    let dead = DomainName("corp.test")!
    let stuck = ([1, 2, 3] as [UInt128]).map { fill(dead, client: $0) }

    let others = fill(.root)
    limit.release(for: IPAddress(.v4, 3), in: dead)
    let freed = fill(dead, client: 3)

    #expect(stuck == [512, 512, 4] && others == 512 && freed == 1)
  }

  @Test mutating func `many full domains leave a reserve to the others`() {
    let stuck = (0..<10).map { fill(DomainName("d\($0).test")!) }

    let others = fill(.root)

    #expect(stuck.suffix(3) == [512, 128, 128] && others == 128)
  }
}
