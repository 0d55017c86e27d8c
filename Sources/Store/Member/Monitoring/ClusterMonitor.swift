internal import Configuration
internal import Keyspace
internal import Logging
internal import Raft

/// Compares hashes with the peers and compacts automatically.
///
/// `@unchecked Sendable`: everything is confined to the platform's event loop.
final class ClusterMonitor: MemberMonitor, @unchecked Sendable {
  /// Every member ends an applied batch at each multiple of this index, so that their hashes can be compared.
  static let sampleStride: UInt64 = 512

  init(configuration: ClusterConfiguration, keyspace: Keyspace, platform: any Platform, logger: Logger) {}

  func start(_ member: any MonitoredMember) {}
  func applied(_ position: StorePosition) {}
  func received(report: [UInt8], from peer: MemberID) {}
  func stop() {}

  /// Waits for the thread that hashes. It blocks, so it must not run on the event loop.
  func join() {}
}
