internal import EtcdAPI
internal import EtcdClient
internal import FoundationEssentials
internal import Host
internal import Timing

/// The `RebootRound` in the store. Only the holder of the `MaintenanceLock` writes it, and a restore drops it.
struct RoundStore {
  private static let key = Data("/tern/cluster/reboot".utf8)
  /// It outlasts an election.
  private static let patience = Duration.seconds(20)

  let client: EtcdClient

  /// Returns nil if no round is unfinished.
  func read() async throws -> RebootRound? { try decode(await client.get(Self.key)?.value) }

  private func decode(_ value: Data?) throws -> RebootRound? {
    guard let value else { return nil }
    guard let round = try? JSONDecoder().decode(RebootRound.self, from: value),
      round.entries.count(where: \.isUnderWay) <= 1
    else {
      throw CommandFailure(
        "this release cannot read the unfinished round of reboots. Give it up with `tern reboot --abort`.",
        status: .unreadable)
    }
    return round
  }

  /// Removes a round that is finished. Throws unless the store has `previous`: a command that was paused has lost the
  /// lock, and must not bring back a round that was given up or changed meanwhile.
  func write(_ round: RebootRound, replacing previous: RebootRound?) async throws {
    let value = try JSONEncoder().encode(round)
    let isWritten: Bool = try await retry(upTo: Self.patience) {
      let stored = try await client.get(Self.key)
      let present = try decode(stored?.value)
      // The response to an earlier attempt may have been lost.
      if present == (round.isFinished ? nil : round) { return true }
      guard present == previous else { return false }
      guard round.isFinished else {
        return try await client.put(Self.key, value, ifUnchangedSince: stored?.modRevision ?? 0)
      }
      _ = try await client.delete(Self.key)
      return true
    }
    guard isWritten else {
      throw CommandFailure("another command has changed the round, or given it up.", status: .busy)
    }
  }

  func remove() async throws {
    try await retry(upTo: Self.patience) { _ = try await client.delete(Self.key) }
  }
}
