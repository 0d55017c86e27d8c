import EtcdAPI
import EtcdClient
import Host
import MemberHealth
import NIOCore
import StoreAdministration

/// Finds out when a leader was suspected, and when another was elected.
///
/// Tern's members record both, and are asked afterwards. etcd's have to be polled, which sees each event a few
/// milliseconds late. So do Tern's for a user who may not read their diagnostics.
struct ElectionObserver: Sendable {
  struct Observation: Sendable {
    var suspected: NIODeadline?
    var elected: NIODeadline?
    var leader: UInt64?
  }

  static let period: Duration = .milliseconds(2)
  /// Reports show tenths of a millisecond.
  private static let maxClockErrorNanoseconds: UInt64 = 50_000

  let survivors: StoreAccess
  let formerLeader: UInt64
  let formerTerm: UInt64

  func canReadRecords() async -> Bool { await diagnostics().count == survivors.endpoints.count }

  /// Returns the members' own times, once one of them knows another leader, or at `end`.
  func readRecords(until end: NIODeadline) async -> Observation {
    while true {
      let before = Self.clockOffset
      let changes = await diagnostics().flatMap(\.leaderChanges)
      let observation = Self.observation(
        of: changes, after: formerTerm, clockOffsets: (before, Self.clockOffset))
      if observation.elected != nil || .now() >= end { return observation }
      try? await Task.sleep(for: .milliseconds(100))
    }
  }

  /// What turns a time of the wall clock into an uptime. The members run on this machine, so they have the same.
  private static var clockOffset: UInt64 {
    NIODeadline.now().uptimeNanoseconds &- Clocks.realtimeNanoseconds()
  }

  /// Takes the earliest suspicion and election that ended `term`. A leader that hands over is never suspected.
  ///
  /// A member records uptimes, and converts them to the wall clock as it responds. If the offsets from before and after
  /// the requests differ, the clock was set meanwhile. The result is then empty, so that the caller asks again.
  static func observation(
    of changes: [LeaderChange], after term: UInt64, clockOffsets: (before: UInt64, after: UInt64)
  ) -> Observation {
    let step = Int64(bitPattern: clockOffsets.after &- clockOffsets.before)
    guard step.magnitude <= maxClockErrorNanoseconds else { return Observation() }
    func time(_ wallClock: UInt64?) -> NIODeadline? {
      wallClock.map { .uptimeNanoseconds($0 &+ clockOffsets.after) }
    }
    let changes = changes.filter { $0.old?.term == term }
    let first = changes.min { $0.elected ?? .max < $1.elected ?? .max }
    return Observation(
      suspected: time(changes.compactMap { $0.suspected ?? $0.elected }.min()), elected: time(first?.elected),
      leader: first?.new?.id)
  }

  private func diagnostics() async -> [MemberDiagnostics] {
    var reports: [MemberDiagnostics] = []
    for survivor in survivors.endpoints {
      let result = await ClusterSurvey.withClient(survivors.to([survivor]), .seconds(2)) { client in
        try? await client.diagnostics()
      }
      if case .success(let report?) = result { reports.append(report) }
    }
    return reports
  }

  /// Polls the survivors. Returns when one of them follows another leader, or at `end`.
  func watch(until end: NIODeadline) async -> Observation {
    await withTaskGroup(of: Observation.self) { group in
      for survivor in survivors.endpoints { group.addTask { await watch(survivor, until: end) } }
      var observation = Observation()
      for await one in group {
        observation.suspected = Self.earlier(observation.suspected, one.suspected)
        if let elected = one.elected, elected < observation.elected ?? .distantFuture {
          observation.elected = elected
          observation.leader = one.leader
        }
        if observation.elected != nil { group.cancelAll() }
      }
      // If no poll saw the suspicion, use the election's time.
      observation.suspected = Self.earlier(observation.suspected, observation.elected)
      return observation
    }
  }

  private func watch(_ survivor: Endpoint, until end: NIODeadline) async -> Observation {
    let result = await ClusterSurvey.withClient(survivors.to([survivor]), .milliseconds(500)) { client in
      var observation = Observation()
      while NIODeadline.now() < end, !Task.isCancelled {
        guard let status = try? await client.status() else {
          try? await Task.sleep(for: Self.period)
          continue
        }
        let now = NIODeadline.now()
        if observation.suspected == nil, status.leader != formerLeader || status.raftTerm > formerTerm {
          observation.suspected = now
        }
        if status.leader != 0, status.leader != formerLeader {
          observation.elected = now
          observation.leader = status.leader
          break
        }
        try? await Task.sleep(for: Self.period)
      }
      return observation
    }
    return (try? result.get()) ?? Observation()
  }

  private static func earlier(_ left: NIODeadline?, _ right: NIODeadline?) -> NIODeadline? {
    guard let left, let right else { return left ?? right }
    return min(left, right)
  }
}
