internal import Bytes
internal import EtcdAPI
internal import Keyspace
internal import SwiftProtobuf

/// Raises and disarms alarms through the Maintenance service.
///
/// AlarmRestrictsWrites: under NOSPACE nothing is put or granted, under CORRUPT nothing is written at all, and no
/// command is refused for an alarm that is not active.
final class AlarmAdministrator {
  /// The ID that its alarms name, which no member has.
  static let subject: UInt64 = 1

  private unowned let world: World
  private let console: Console
  private var random: SplitMix64
  private var active: Set<Alarm.Kind> = []

  init(_ world: World, random: SplitMix64) {
    self.world = world
    self.random = random
    console = Console(world, random: self.random.split())
  }

  func start() {
    world.timeline.plan(after: random.next() % (active.isEmpty ? 6_000_000_000 : 1_000_000_000)) { [self] in
      guard !active.isEmpty || !world.nemesis.isStopped else { return start() }
      var request = Etcdserverpb_AlarmRequest()
      request.memberID = Self.subject
      request.action = active.isEmpty ? .activate : .deactivate
      request.alarm = (active.isEmpty ? random.chance(0.5) : active.contains(.noSpace)) ? .nospace : .corrupt
      console.call(RPC.Maintenance.alarm, request) { [self] _, _ in start() }
    }
  }

  func committed(_ command: Command, _ result: Result<CommandResult, KeyspaceError>?) {
    var isRight = true
    switch (command, result) {
    case (.alarm(let action, let alarm), .success) where alarm.member == Self.subject:
      if action == .activate { active.insert(alarm.kind) } else { active.remove(alarm.kind) }
    case (_, .failure(.noSpace)):
      isRight = active.contains(.noSpace) && Self.addsData(command)
      world.coverage.reach(.refusedByAlarm)
    case (_, .failure(.corruptAlarm)): isRight = active.contains(.corrupt)
    case (.put, .success), (.leaseGrant, .success), (.txn, .success), (.delete, .success),
      (.compact, .success),
      (.leaseRevoke, .success):
      isRight = Self.addsData(command) ? active.isEmpty : !active.contains(.corrupt)
    default: break
    }
    guard !isRight else { return }
    world.violated("AlarmRestrictsWrites", "with the alarms \(active), \(command) gave \(result as Any)")
  }

  private static func addsData(_ command: Command) -> Bool {
    switch command {
    case .put, .leaseGrant: true
    case .txn(let txn):
      (txn.success + txn.failure).contains {
        switch $0 {
        case .put: true
        case .txn(let nested): addsData(.txn(nested))
        case .range, .delete: false
        }
      }
    default: false
    }
  }
}
