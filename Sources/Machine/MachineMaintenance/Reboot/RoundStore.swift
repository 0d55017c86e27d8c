internal import EtcdAPI
internal import EtcdClient
internal import FoundationEssentials
internal import Host
internal import MachineState
internal import Timing

/// The `RebootRound` in the store. Only the holder of the `MaintenanceLock` writes it.
struct RoundStore {
  private static let key = Data("/tern/cluster/reboot".utf8)
  /// It outlasts an election.
  private static let patience = Duration.seconds(20)

  let client: EtcdClient

  /// Returns nil if no round is unfinished.
  func read() async throws -> RebootRound? {
    guard let stored = try await client.get(Self.key) else { return nil }
    guard let round = try? JSONDecoder().decode(RebootRound.self, from: stored.value),
      round.entries.count(where: \.isUnderWay) <= 1
    else {
      throw CommandFailure(
        "this release cannot read the unfinished round of reboots. Give it up with `tern reboot --abort`.",
        status: .unreadable)
    }
    return try await SettingsStore(client).read()?.recovery == round.recovery ? round : nil
  }

  /// Removes a round that is finished.
  func write(_ round: RebootRound) async throws {
    guard !round.isFinished else { return try await remove() }
    let value = try JSONEncoder().encode(round)
    try await retry(upTo: Self.patience) { _ = try await client.put(Self.key, value) }
  }

  func remove() async throws {
    try await retry(upTo: Self.patience) { _ = try await client.delete(Self.key) }
  }
}
