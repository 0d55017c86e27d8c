internal import Bytes
internal import EtcdServer
internal import Keyspace
internal import Member
internal import MetricTypes
internal import NIOCore

/// MetricsAsApplied: a member's metrics count what it has applied since it started, and the cluster's keys.
struct ReportedMetrics {
  private var puts = 0
  private var putBytes = 0
  private var deletes = 0
  private var grants = 0
  private var grantedSeconds = 0
  private var revocations = 0

  mutating func count(_ batch: AppliedBatch) {
    for change in batch.changes {
      for event in change.events where event.kind == .put {
        puts += 1
        putBytes += event.keyValue.key.count + event.keyValue.value.count
      }
      deletes += change.events.count { $0.kind == .delete }
    }
    for outcome in batch.outcomes {
      if case .success(.leaseGrant(_, let ttl)) = outcome.result {
        grants += 1
        grantedSeconds += Int(ttl)
      }
      if case .success(.leaseRevoke) = outcome.result { revocations += 1 }
    }
  }

  static func check(_ world: World) {
    if let host = world.members.first(where: { !$0.isEndangered }) { check(host) }
  }

  /// `gauges` are further values that the caller knows.
  static func check(_ host: SimulatedMember, gauges: [String: Int] = [:]) {
    guard let found = scrape(host), let revision = host.member?.keyspace.position.revision else { return }
    let counts = host.expectedMetrics
    let expected: [String: Int] = [
      "etcd_mvcc_put_total": counts.puts,
      "etcd_mvcc_delete_total": counts.deletes,
      "etcd_debugging_mvcc_total_put_size_in_bytes": counts.putBytes,
      "etcd_debugging_mvcc_keys_total": host.world.truth.keys(at: revision).count,
      "etcd_debugging_lease_granted_total": counts.grants,
      "etcd_debugging_lease_ttl_total_sum": counts.grantedSeconds,
      "etcd_debugging_lease_revoked_total": counts.revocations,
      "etcd_debugging_mvcc_pending_events_total": 0,
    ]
    for (name, value) in (Array(expected) + Array(gauges)).sorted(by: { $0.key < $1.key })
    where found[name] != Double(value) {
      host.world.violated(
        "MetricsAsApplied", "\(host.name) reports \(name) \(found[name] ?? .nan), expected \(value)")
    }
  }

  private static func scrape(_ host: SimulatedMember) -> [String: Double]? {
    guard let loop = host.member?.eventLoop else { return nil }
    let (world, life) = (host.world, host.process.life)
    var isReady = false
    if let services = host.services {
      StatusPages.updateGauges(services, on: loop).assumeIsolated().whenSuccess { isReady = true }
    }
    // Every promise must be fulfilled, also after a violation.
    let end = world.now + 10_000_000_000
    while !isReady, world.step(until: end) {}
    // Events reach the watches at the instant at which they are applied.
    Simulation.run(world, for: 1)
    guard host.process.life == life, let text = host.server?.registry.text() else { return nil }
    if !isReady { world.violated("MetricsAsApplied", "\(host.name) did not update its gauges within 10 s") }
    var values: [String: Double] = [:]
    for line in text.utf8.split(separator: UInt8(ascii: "\n")) where line.starts(with: "etcd_".utf8) {
      let fields = line.split(separator: UInt8(ascii: " ")).map { String(decoding: $0, as: UTF8.self) }
      if fields.count == 2 { values[fields[0]] = Double(fields[1]) }
    }
    return values
  }
}
