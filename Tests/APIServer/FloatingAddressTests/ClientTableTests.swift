import ConnectionReset
import Testing

@testable import FloatingAddress

@Suite struct ClientTableTests {
  private func client(_ port: UInt16) -> ClientTable.Client { .init(address: [10, 0, 0, 1], port: port)! }

  @Test func `a copy that has missed arrivals and departures is repaired in four pings`() {
    var (original, copy) = (ClientTable(), ClientTable())
    for port in UInt16(1)...2000 { original.insert(client(port)) }
    for port in UInt16(1500)...2500 { copy.insert(client(port)) }
    original.remove(client(1))

    for start in [3, 40, 40, 17] {
      for index in original.buckets(differingFrom: copy.digests, start: start) {
        copy.replaceBucket(index, with: original.clients(inBucket: index))
      }
    }

    #expect(Set(copy.clients) == Set((2...2000).map(client)))
    #expect(original.buckets(differingFrom: copy.digests, start: 0).isEmpty)
  }

  @Test func `digests of the wrong length ask for nothing`() {
    #expect(ClientTable().buckets(differingFrom: [1], start: 0).isEmpty)
  }
}
