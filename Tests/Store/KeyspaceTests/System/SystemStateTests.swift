import MemberTable
import StoreAuthorization
import Testing

@testable import Keyspace

@Suite struct SystemStateTests {
  @Test func `alarms are a sorted set with one for each member and kind`() throws {
    let all = [Alarm.Kind.noSpace, .corrupt].flatMap { kind in [1, 2].map { Alarm(member: $0, kind: kind) } }
    var (state, active, random) = (SystemState(), Set<Alarm>(), SeededGenerator(seed: 1))
    try state.setLevel(.v2)
    for _ in 0..<40 {
      let (alarm, activates) = (all[random.below(4)], random.chance(60))
      if activates { active.insert(alarm) } else { active.remove(alarm) }

      try state.apply(activates ? .activate : .deactivate, to: alarm)

      try #require(
        try state.alarms == all.filter(active.contains) && SystemState(decoding: state.encoded) == state)
    }
  }

  @Test func `a state that breaks an invariant does not decode`() throws {
    let alarm = Alarm(member: 1, kind: .noSpace)
    let changes: [(inout SystemState) throws -> Void] = [
      { $0.alarms = [alarm] }, { try $0.apply(.addRole("app"), by: .system) },
      { try $0.apply(.bootstrap([SystemFixture.founder])) }, { ($0.level, $0.isDowngrading) = (.v2, true) },
      { ($0.level, $0.alarms) = (.v2, [alarm, alarm]) },
    ]
    for change in changes {
      var state = SystemState()
      try change(&state)

      #expect((try? SystemState(decoding: state.encoded)) == nil)
    }
  }

  @Test func `a state with trailing bytes does not decode`() {
    #expect((try? SystemState(decoding: SystemState().encoded + [0])) == nil)
  }

  @Test func `both branches of a txn need permissions, whoever the command names`() throws {
    let fixture = try SystemFixture(
      [.setLevel(.v2), .auth(.addUser("bob", password: nil))] + SystemFixture.enabling)
    let bob = Permissions(fixture.keyspace.system.auth, caller: .certificate("bob"))
    let put = TxnRequest.Operation.put(PutRequest("a"))
    let commands: [Command] = [
      .txn(of: []), .txn(of: [put]), .asUser(.system, .txn(TxnRequest(otherwise: put))),
    ]

    #expect(commands.map { (try? bob.check($0, in: ModelStore())) != nil } == [true, false, false])
  }
}
