import Keyspace
import StoreAuthorization
import Testing

@Suite struct CommandHeaderTests {
  @Test func `a header has the required level, the revoked lease and the new level`() throws {
    let cases: [(Command, needsLevel2: Bool, LeaseID?, FeatureLevel?)] = [
      (.leaseGrant(id: 2, ttl: 60), false, nil, nil),
      (.leaseRevoke(id: 7), false, 7, nil),
      (.auth(.enable), true, nil, nil),
      (.setLevel(.v1), true, nil, .v1),
      (.setLevel(.v2), false, nil, .v2),
      (.asUser(.certificate("alice"), .leaseRevoke(id: 7)), true, 7, nil),
      (.asUser(.system, .setLevel(.v2)), true, nil, .v2),
    ]
    for (command, needsLevel2, lease, level) in cases {
      let header = CommandHeader(try [0xFF] + CommandCodec.encode(command), from: 1)

      #expect(
        (header.needsLevel2, header.revokedLease, header.newLevel) == (needsLevel2, lease, level),
        "\(command)")
    }
  }
}
