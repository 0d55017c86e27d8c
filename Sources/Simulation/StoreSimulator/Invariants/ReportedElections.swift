internal import Member
internal import MemberHealth
internal import NIOCore
internal import Raft

/// ElectionsAsReported: the changes of leader in a member's diagnostics are real ones, with their steps in order.
/// `tern failover` and the dashboard show these times.
enum ReportedElections {
  static func check(_ world: World) {
    let end = world.now + 1
    for host in world.members {
      guard let member = host.member else { continue }
      member.diagnostics(on: member.eventLoop).assumeIsolated().whenSuccess { report in
        for change in report.leaderChanges {
          let times = [change.lost, change.suspected, change.elected, change.firstWrite].compactMap { $0 }
          let isReal = [change.old, change.new].compactMap { $0 }.allSatisfy {
            world.invariants.leader(of: $0.term)?.rawValue == $0.id
          }
          if !isReal || times != times.sorted() {
            world.violated("ElectionsAsReported", "\(host.name) reports \(change)")
          }
        }
      }
    }
    // Every promise must be fulfilled, also after a violation.
    while world.step(until: end) {}
  }
}
