import Keyspace
import MemberTable
import StoreAuthorization
import Testing

@Suite struct AdmissionTests {
  private let alarm = Alarm(member: 1, kind: .noSpace)

  private func deletion(_ range: KeyRange, previous: Bool = false) -> DeleteRequest {
    var delete = DeleteRequest(range: range)
    delete.wantsPrevious = previous
    return delete
  }

  private func comparing(_ key: String) -> TxnRequest {
    TxnRequest(
      compares: [Compare(range: .key(key), result: .equal, target: .version(0))], success: [], failure: [])
  }

  /// Alice may read keys under r, write those under w, and do both under b. Lease 1 has a key under w, lease 2
  /// one under r, and lease 3 none.
  private func guarded() throws -> SystemFixture {
    let grants: [(Permission.Kind, String, String)] = [
      (.read, "r", "s"), (.write, "w", "x"), (.readWrite, "b", "c"),
    ]
    let users: [AuthCommand] =
      [.addUser("alice", password: nil), .addRole("app"), .grantRole(user: "alice", role: "app")]
      + grants.map { .grantPermission(role: "app", Permission($0, key: bytes($1), end: bytes($2))) }
    let keys: [Command] =
      (1...3).map { .leaseGrant(id: $0, ttl: 60) } + [
        .put(PutRequest("w1", lease: 1)), .put(PutRequest("r1", lease: 2)),
      ]
    return try SystemFixture(
      keys + SystemFixture.enabling + users.map { .asUser(SystemFixture.root, .auth($0)) })
  }

  @Test func `a user needs the permissions of everything that a command could touch`() throws {
    let fixture = try guarded()
    let cases: [(Command, isPermitted: Bool)] = [
      (.put(PutRequest("w")), true),
      (.put(PutRequest("r")), false),
      (.put(PutRequest("b", previous: true)), true),
      (.put(PutRequest("w", previous: true)), false),
      (.put(PutRequest("w", ignoresValue: true)), true),
      (.put(PutRequest("r1", ignoresValue: true)), false),
      (.put(PutRequest("w", previous: true, ignoresValue: true)), false),
      (.put(PutRequest("w", lease: 1)), true),
      (.put(PutRequest("w", lease: 2)), false),
      (.delete(deletion(.prefix("b"), previous: true)), true),
      (.delete(deletion(.key("w"))), true),
      (.delete(deletion(.key("w"), previous: true)), false),
      (.delete(deletion(KeyRange(start: bytes("w"), end: .unbounded))), false),
      (.txn(comparing("r")), true),
      (.txn(comparing("w")), false),
      (.txn(TxnRequest(otherwise: .txn(comparing("w")))), false),
      (.txn(TxnRequest(otherwise: .range(RangeQuery(range: .prefix("r"))))), true),
      (.txn(TxnRequest(otherwise: .range(RangeQuery(range: .all)))), false),
      (.txn(TxnRequest(otherwise: .put(PutRequest("w", previous: true)))), false),
      (.txn(TxnRequest(otherwise: .txn(TxnRequest(otherwise: .put(PutRequest("w", lease: 1)))))), true),
      (.txn(TxnRequest(otherwise: .txn(TxnRequest(otherwise: .put(PutRequest("w", lease: 2)))))), false),
      (.txn(TxnRequest(otherwise: .txn(TxnRequest(otherwise: .delete(deletion(.key("r"))))))), false),
      (.leaseGrant(id: 4, ttl: 60), true),
      (.leaseRevoke(id: 1), true),
      (.leaseRevoke(id: 2), false),
      (.leaseRevoke(id: 3), true),
      (.leaseCheckpoint([]), false),
      (.compact(revision: 2), false),
      (.auth(.addRole("other")), false),
      (.alarm(.deactivate, alarm), false),
      (.members(.bootstrap([SystemFixture.founder])), false),
      (.setLevel(.v2), false),
    ]
    for (command, isPermitted) in cases {
      let refusals = try [Caller.anonymous, .certificate("alice")].map {
        try fixture.refusal(of: .asUser($0, command))
      }
      #expect(refusals == [.auth(.userEmpty), isPermitted ? nil : .auth(.permissionDenied)], "\(command)")
    }
    for (command, isPermitted) in cases where !isPermitted {
      #expect(try fixture.refusal(of: .asUser(SystemFixture.root, command)) == nil, "\(command)")
    }
  }

  @Test func `a command without a caller is anonymous, unless only members propose it`() throws {
    let fixture = try guarded()
    let commands: [Command] = [
      .txn(TxnRequest(compares: [], success: [], failure: [])), .leaseRevoke(id: 3), .auth(.disable),
      .leaseCheckpoint([]), .setLevel(.v2), .asUser(.system, .leaseRevoke(id: 2)),
    ]
    let anonymous = KeyspaceError.auth(.userEmpty)
    #expect(try commands.map(fixture.refusal) == [anonymous, anonymous, anonymous, nil, nil, nil])
  }

  @Test func `listing the keys of a lease needs read permission on all of them`() throws {
    let keyspace = try guarded().keyspace
    let alice = Permissions(keyspace.system.auth, caller: .certificate("alice"))
    let results = [1, 2, 3].map {
      (try? alice.check(.read, lease: $0, in: PagedReader(keyspace.store))) != nil
    }
    #expect(results == [false, true, true])
  }

  @Test func `NOSPACE refuses what adds data, and CORRUPT every change of keys`() throws {
    let alarms = [alarm, Alarm(member: 1, kind: .corrupt), Alarm(member: 1, kind: .corrupt, isFenced: true)]
    let fixtures = try alarms.map {
      try SystemFixture([.leaseGrant(id: 1, ttl: 60), .setLevel(.v2), .alarm(.activate, $0)])
    }
    let (adding, freeing): ([KeyspaceError?], [KeyspaceError?]) = (
      [.noSpace, .corruptAlarm, nil], [nil, .corruptAlarm, nil]
    )
    let cases: [(Command, [KeyspaceError?])] = [
      (.put(PutRequest("a")), adding),
      (.asUser(.system, .put(PutRequest("a"))), adding),
      (.txn(TxnRequest(otherwise: .txn(TxnRequest(otherwise: .put(PutRequest("a")))))), adding),
      (.leaseGrant(id: 2, ttl: 60), adding),
      (.txn(TxnRequest(otherwise: .delete(deletion(.all)))), freeing),
      (.delete(deletion(.all)), freeing),
      (.compact(revision: 1), freeing),
      (.leaseRevoke(id: 1), freeing),
      (.leaseCheckpoint([]), [nil, nil, nil]),
      (.auth(.addRole("app")), [nil, nil, nil]),
      (.members(.bootstrap([SystemFixture.founder])), [nil, nil, nil]),
      (.alarm(.deactivate, alarm), [nil, nil, nil]),
      (.put(PutRequest("a")), [nil, .corruptAlarm, nil]),
    ]
    for (command, expected) in cases {
      #expect(try fixtures.map { try $0.refusal(of: command) } == expected, "\(command)")
    }
  }

  @Test func `new commands need level v2, which stays while their state does`() throws {
    let fixture = try SystemFixture()
    let steps: [(Command, KeyspaceError?)] = [
      (.auth(.addRole("app")), .levelTooLow), (.alarm(.activate, alarm), .levelTooLow),
      (.members(.remove(id: 1)), .levelTooLow), (.asUser(.system, .put(PutRequest("a"))), .levelTooLow),
      (.setLevel(.v2), nil),
      (.auth(.addRole("app")), nil), (.setLevel(.v1), .levelInUse(.auth)), (.auth(.deleteRole("app")), nil),
      (.alarm(.activate, alarm), nil), (.setLevel(.v1), .levelInUse(.alarms)),
      (.alarm(.deactivate, alarm), nil),
      (.members(.bootstrap([SystemFixture.founder])), nil), (.setLevel(.v1), nil),
      (.setLevel(.v2), nil), (.members(.bootstrap([SystemFixture.founder])), nil),
      (.members(.add(id: 2 << 40, peerURLs: ["http://b:2380"], isLearner: true)), nil),
      (.setLevel(.v1), .levelInUse(.members)),
    ]
    for (command, expected) in steps { #expect(try fixture.refusal(of: command) == expected, "\(command)") }
  }

  @Test func `the number of alarms is limited`() throws {
    let members = 0..<UInt64(Alarm.maxCount)
    let fixture = try SystemFixture([.setLevel(.v2)])
    var system = fixture.keyspace.system
    system.alarms = members.map { Alarm(member: $0, kind: .noSpace) }
    try fixture.keyspace.store.write { $0.setSystem(system) }
    let commands = [alarm, Alarm(member: 1, kind: .corrupt)].map { Command.alarm(.activate, $0) }
    #expect(try commands.map(fixture.refusal) == [nil, .tooManyAlarms])
  }
}
