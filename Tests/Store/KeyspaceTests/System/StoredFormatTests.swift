import Bytes
import LMDB
import MemberTable
import StoreAuthorization
import Testing

@testable import Keyspace

/// Bytes that a release has written. Later releases must read them, and compute the same rolling hash from them,
/// so they never change.
@Suite struct StoredFormatTests {
  /// Every kind of command of format 2, in an order in which all of them succeed.
  private let log: [(Command, String)] = [
    (.setLevel(.v2), "020b02"),
    (
      .members(.bootstrap([SystemFixture.founder])),
      "020a0100000000000000000100000000000100000161010d687474703a2f2f613a3233383000000100"
    ),
    (
      .members(.add(id: 2 << 40, peerURLs: ["http://b:1"], isLearner: true)),
      "020a020000000000020000010a687474703a2f2f623a3101"
    ),
    (.members(.claim(id: 2 << 40, incarnation: 9)), "020a0700000000000200000900000000000000"),
    (
      .members(.publish(id: 2 << 40, name: "b", clientURLs: ["http://b:2"], peerURLs: ["http://b:3"])),
      "020a0600000000000200000162010a687474703a2f2f623a3201010a687474703a2f2f623a33"
    ),
    (
      .members(.update(id: 2 << 40, peerURLs: ["http://b:4"])),
      "020a040000000000020000010a687474703a2f2f623a34"
    ),
    (.members(.promote(id: 2 << 40)), "020a050000000000020000"),
    (.members(.remove(id: 1 << 40)), "020a030000000000010000"),
    (.members(.forget(id: 1 << 40)), "020a080000000000010000"),
    (.members(.keepOnly(id: 2 << 40)), "020a090000000000020000"),
    (.alarm(.activate, Alarm(member: 1, kind: .corrupt, isFenced: true)), "02090101000000000000000201"),
    (.alarm(.deactivate, Alarm(member: 2, kind: .noSpace)), "02090202000000000000000100"),
    (.auth(.addUser(.root, password: Secret([1]))), "02080304726f6f74010101"),
    (.auth(.changePassword(.root, password: Secret([2]))), "02080504726f6f740102"),
    (.auth(.grantRole(user: .root, role: .root)), "02080604726f6f7404726f6f74"),
    (.auth(.addRole("old")), "020808036f6c64"),
    (.auth(.grantPermission(role: "old", Permission(.read, key: [97]))), "02080a036f6c6400000000016100"),
    (.auth(.revokePermission(role: "old", key: [97], end: [])), "02080b036f6c64016100"),
    (.auth(.deleteRole("old")), "020809036f6c64"),
    (.auth(.addUser("u", password: nil)), "020803017500"),
    (.auth(.addRole("app")), "02080803617070"),
    (
      .auth(.grantPermission(role: "app", Permission(.readWrite, key: [97], end: [98]))),
      "02080a036170700200000001610162"
    ),
    (.auth(.grantRole(user: "u", role: "app")), "020806017503617070"),
    (.auth(.revokeRole(user: "u", role: "app")), "020807017503617070"),
    (.auth(.deleteUser("u")), "0208040175"),
    (.auth(.disable), "020802"),
    (.asUser(.anonymous, .auth(.enable)), "020c00020801"),
    (
      .asUser(.system, .auth(.addTokenKey(TokenKey(number: 1, createdAt: 5, secret: Secret([3]))))),
      "020c0102080c010a0103"
    ),
    (.asUser(.certificate(.root), .leaseGrant(id: 7, ttl: 60)), "020c0304726f6f740105070000000000000078"),
    (
      .asUser(.user(.root, revision: 14), .put(PutRequest("a", lease: 7))),
      "020c0204726f6f740e0101080161000700000000000000"
    ),
  ]

  /// The keys and values of a file of format 3 after that log, in the order of `Databases.names`.
  private let records: [[(key: String, value: String)]] = [
    [("610001fffffffffffffffdffffffff", "00000107000000000057a13860")],
    [],
    [("0000000000000002000000000000", "000100000107615eeae5c5")],
    [("0000000000000007", "78003d8360b5")],
    [("0000000000000007000000000000000200000000", "5d20d95e")],
    [
      (
        "626c6f622f73797374656d",
        """
        020027010e0e0101010a01030104726f6f740101020104726f6f74030103617070010200000001610162010100000000
        0000000201380100000000000200000162010a687474703a2f2f623a34010a687474703a2f2f623a3200000109000000
        000000000001000000000001000015a5f86f
        """
      ),
      (
        "706f736974696f6e",
        """
        5445524e030000000200000000000000ffffffffffffffff1e000000000000000100000000000000b742c2b89de1c448
        000000000000000000000000000000000100000000000000513fd5f1793aaf0600000000000000000000000000000000
        0100000000000000dcfe1d8ea6443a04010000000000000013c991d53921cc370100000000000000ee19005c99063c51
        0100000000000000542258298f58c5d5453ad997
        """
      ),
    ],

  ]

  private func decoded(_ hexadecimal: String) -> [UInt8] {
    let digits = hexadecimal.compactMap(\.hexDigitValue)
    return stride(from: 0, to: digits.count, by: 2).map { UInt8(digits[$0] << 4 | digits[$0 + 1]) }
  }

  @Test func `commands of format 2 keep their bytes`() throws {
    for (command, text) in log {
      let stored = decoded(text)
      #expect(
        try CommandCodec.encode(command) == stored && CommandCodec.decode(stored) == command, "\(command)")
      for count in stored.indices {
        #expect(throws: KeyspaceError.self) { try CommandCodec.decode(Array(stored[..<count])) }
      }
    }
  }

  @Test func `a command in the wrong format or with two callers does not decode`() {
    for text in ["010b02", "020402", "020b03", "020c01020c01010402"] {
      #expect(throws: KeyspaceError.self) { try CommandCodec.decode(decoded(text)) }
    }
  }

  @Test func `a keyspace of format 3 opens with the state and the hash that its log gives`() throws {
    let directory = StoreDirectory()
    try Environment(path: directory.path, options: EnvironmentOptions(mapSize: 1 << 20)).write {
      (transaction) throws(LMDBError) in
      for (name, entries) in zip(Databases.names, records) {
        let database = try transaction.database(name, creates: true)
        for (key, value) in entries { try transaction.put(decoded(key), decoded(value), database) }
      }
    }
    let stored = try SystemFixture(in: directory).keyspace
    let replayed = try SystemFixture(log.map(\.0)).keyspace
    while try !stored.store.verifyStep() {}
    #expect(stored.system == replayed.system && stored.position == replayed.position)
    #expect(try stored.keys(of: 7) == [bytes("a")])
  }

  /// A member that skipped what a later release has added would apply an entry differently from its peers.
  @Test func `decoders ignore no bit but padding, and refuse what follows the end`() throws {
    func ignoredBits<Value: Equatable>(_ bytes: [UInt8], _ decode: ([UInt8]) throws -> Value) throws -> [Int]
    {
      let value = try decode(bytes)
      #expect((try? decode(bytes + [0])) == nil)
      return (0..<8 * bytes.count).filter { bit in
        var changed = bytes
        changed[bit / 8] ^= 1 << (bit % 8)
        return (try? decode(changed)) == value
      }
    }
    var random = RandomCommands(seed: 1)
    for command in log.map(\.0) + (0..<30).map({ _ in random.next() }) {
      // Every change of the member table has a field for a member's ID, which a bootstrap does not use.
      let padding: [Int] = if case .members(.bootstrap) = command { Array(24..<88) } else { [] }
      let ignored = try ignoredBits(CommandCodec.encode(command)) { try CommandCodec.decode($0) }
      #expect(ignored == padding, "\(command)")
    }
    let state = try SystemFixture(log.map(\.0)).keyspace.system
    let ignored = try ignoredBits(state.encoded) { try SystemState(decoding: $0) }
    #expect(ignored.isEmpty)
  }
}
