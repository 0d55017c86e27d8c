import EtcdAPI
import EtcdClient
import NIOCore
import StoreAdministration

/// Asks survivors all the time whom they follow, to see when a leader is suspected and another one elected.
struct ElectionObserver: Sendable {
  struct Observation: Sendable {
    var suspected: NIODeadline?
    var elected: NIODeadline?
    var leader: UInt64?
  }

  static let period: Duration = .milliseconds(2)

  let survivors: StoreAccess
  let formerLeader: UInt64
  let formerTerm: UInt64

  /// Returns when one of them follows another leader, or at `end`.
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
      // Whoever is elected was a suspect's successor, though no response came in between.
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
