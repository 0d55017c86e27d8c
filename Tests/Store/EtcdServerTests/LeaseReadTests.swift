import EtcdAPI
import FoundationEssentials
import Keyspace
import SwiftProtobuf
import Testing

/// The Lease service has no serializable reads.
struct LeaseReadTests {
  private func put(_ key: String) -> Command {
    var put = PutRequest(key: Array(key.utf8), value: [])
    put.lease = 7
    return .put(put)
  }

  @Test func `a member that lags lists a lease's present keys`() async throws {
    try await TestServer.run { server in
      server.member.lag(by: [.leaseGrant(id: 7, ttl: 60), put("old")])
      server.member.catchUp()
      let deletion = DeleteRequest(range: KeyRange(start: Array("old".utf8), end: .single))
      server.member.lag(by: [.delete(deletion), put("new")])

      let response: Etcdserverpb_LeaseTimeToLiveResponse = try await server.call(
        RPC.Lease.leaseTimeToLive, Etcdserverpb_LeaseTimeToLiveRequest.with { ($0.id, $0.keys) = (7, true) })

      #expect(response.keys == [Data("new".utf8)] && response.ttl == 60 && response.header.revision == 4)
    }
  }

  @Test func `a member that lags lists the present leases`() async throws {
    try await TestServer.run { server in
      server.member.lag(by: [.leaseGrant(id: 7, ttl: 60)])

      let response: Etcdserverpb_LeaseLeasesResponse = try await server.call(
        RPC.Lease.leaseLeases, Etcdserverpb_LeaseLeasesRequest())

      #expect(response.leases.map(\.id) == [7])
    }
  }
}
