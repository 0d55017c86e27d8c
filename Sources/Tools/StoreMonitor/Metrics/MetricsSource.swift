import Host
import MemberHealth
package import StoreConfiguration
package import TLS

/// Where a member serves its metrics. They need no user, so they show a member that refuses the monitor's calls,
/// although without its peers, latencies and elections.
package struct MetricsSource: Sendable {
  private let address: Address
  private let probe: HTTPProbe

  /// Speaks plain HTTP without `tls`.
  package init(_ address: Address, tls: TLSClientContext?) {
    self.address = address
    probe = HTTPProbe(tls: tls)
  }

  func sample(refusedWith problem: Problem) async -> MemberSample? {
    guard let page = try? await probe.get("/metrics", from: address), page.status == 200 else { return nil }
    let time = Int64(millisecondsOf: Clocks.realtimeNanoseconds())
    return MemberSample(PrometheusText(page.text), at: time, refusedWith: problem)
  }

  func close() { probe.close() }
}

extension MemberSample {
  /// Returns nil if the page is not a member's.
  init?(_ metrics: PrometheusText, at time: Int64, refusedWith problem: Problem) {
    func id(_ labels: [String: String]) -> UInt64? { labels["server_id"].flatMap { UInt64($0, radix: 16) } }
    guard let own = metrics.activeSeries("etcd_server_id").first.flatMap(id) else { return nil }
    let hasLeader = metrics.count("etcd_server_has_leader") == 1
    // Releases before 0.6.0 report only a missing leader.
    let reported = metrics.activeSeries("tern_member_readiness").first?["state"]
    let alarms = metrics.activeSeries("etcd_debugging_server_alarms").map {
      "memberID:\(id($0) ?? 0) alarm:\($0["alarm_type"] ?? "")"
    }
    self.init(
      time: time, clusterID: nil, id: own,
      role: metrics.count("etcd_server_is_leader") == 1 ? .leader : .follower,
      readiness: reported.flatMap { Readiness(reported: $0) } ?? (hasLeader ? .ready : .noLeader),
      knowsLeader: hasLeader, term: metrics.count("tern_raft_term") ?? 0,
      commitIndex: metrics.count("etcd_server_proposals_committed_total") ?? 0,
      appliedIndex: metrics.count("etcd_server_proposals_applied_total") ?? 0,
      revision: metrics.count("etcd_debugging_mvcc_current_revision") ?? 0,
      alarms: ReportedAlarm.all(in: alarms), diagnostics: .failure(problem))
  }
}
