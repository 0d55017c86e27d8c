import EtcdAPI
package import HTTP2
import Keyspace
import Member
import MemberHealth
package import MetricTypes
import Raft
import StoreAuthorization
import Synchronization

/// What the services count. Names are etcd's wherever the meaning is the same.
package final class ServerMetrics: Sendable {
  package let registry: MetricsRegistry
  let ranges: Counter
  let txns: Counter
  let eventsSent: Counter
  /// Reads of many pages and hashes that run on the pool.
  let largeReads = Gauge()
  let snapshots = Gauge()
  let watchStreams = Gauge()
  let watchers = Gauge()
  let slowWatchers = Gauge()
  let keys = KeyCount()
  let healthSuccesses: Counter
  let healthFailures: Counter
  let traffic = ClientTraffic()
  let clientCalls = ClientCalls()
  /// Filled while the service table is made; a scrape reads it.
  private let methods = Mutex<[MethodCounters]>([])

  package init(_ registry: MetricsRegistry) {
    self.registry = registry
    ranges = registry.counter("etcd_mvcc_range_total", "Ranges read at this member.")
    txns = registry.counter("etcd_mvcc_txn_total", "Transactions requested at this member.")
    healthSuccesses = registry.counter("etcd_server_health_success", "Requests for /health that passed.")
    healthFailures = registry.counter("etcd_server_health_failures", "Requests for /health that failed.")
    eventsSent = registry.counter("etcd_debugging_mvcc_events_total", "Watch events sent by this member.")
  }

  func counters(service: String, method: String) -> MethodCounters {
    methods.withLock { methods in
      if let known = methods.first(where: { $0.service == service && $0.method == method }) { return known }
      let counters = MethodCounters(service: service, method: method)
      methods.append(counters)
      return counters
    }
  }

  /// Registers what is read from the member when it is asked for.
  func observe(_ context: ServiceContext) {
    observeCalls()
    registry.register("etcd_debugging_mvcc_watch_stream_total", "Open watch streams.", .gauge) {
      [watchStreams] in "\(watchStreams.current)"
    }
    registry.register("etcd_debugging_mvcc_watcher_total", "Open watches.", .gauge) { [watchers] in
      "\(watchers.current)"
    }
    registry.register("etcd_debugging_mvcc_slow_watcher_total", "Watches that are behind.", .gauge) {
      [slowWatchers] in "\(slowWatchers.current)"
    }
    registry.register(
      "etcd_cluster_version", "The version whose formats the cluster uses; always 1.", .gauge,
      series: { [("cluster_version=\"\(context.version(of: context.keyspace.system.level))\"", "1")] })
    observeMember(context.member)
    observePeers(context.member)
    observeKeyspace(context.keyspace)
    observeSystem(context.keyspace)
    registry.register("etcd_server_quota_backend_bytes", "The quota; +Inf without one.", .gauge) {
      [quota = context.limits.quotaBytes] in quota.map { "\($0)" } ?? "+Inf"
    }
    registry.register(
      "etcd_server_version", "Which version is running; always 1.", .gauge,
      series: { [version = context.version] in [("server_version=\"\(version)\"", "1")] })
    ProcessMetrics.register(in: registry)
  }

  private func observeCalls() {
    let all: @Sendable () -> [MethodCounters] = { self.methods.withLock { $0 } }
    registry.register("grpc_server_started_total", "Started calls, by method.", .counter) {
      all().map { ($0.labels, "\($0.started.current)") }
    }
    registry.register("grpc_server_handled_total", "Completed calls, by method and code.", .counter) {
      all().flatMap(\.handledSeries)
    }
    registry.register("grpc_server_handling_seconds", "Latency of unary calls, by method.") {
      all().filter { $0.started.current > 0 && $0.kind == .unary }.map { ($0.labels, $0.durations) }
    }
    registry.register("etcd_server_client_requests_total", "Calls, by the client's API version.", .counter) {
      [clientCalls] in clientCalls.series
    }
    registry.register("etcd_network_client_grpc_received_bytes_total", "Bytes from gRPC clients.", .counter) {
      [traffic] in "\(traffic.receivedBytes)"
    }
    registry.register("etcd_network_client_grpc_sent_bytes_total", "Bytes to gRPC clients.", .counter) {
      [traffic] in "\(traffic.sentBytes)"
    }
  }

  private func observeMember(_ member: any ServingMember) {
    func gauge(
      _ name: String, _ help: String, _ kind: MetricsRegistry.Kind = .gauge,
      _ read: @escaping @Sendable (MemberStatus) -> UInt64
    ) {
      registry.register(name, help, kind) { "\(read(member.status))" }
    }
    gauge("etcd_server_has_leader", "1 when a leader is known.") { $0.raft.leader == nil ? 0 : 1 }
    gauge("etcd_server_is_leader", "1 when this member is the leader.") { $0.raft.role == .leader ? 1 : 0 }
    gauge("etcd_server_is_learner", "1 when this member is a learner.") { $0.raft.role == .learner ? 1 : 0 }
    gauge("etcd_server_leader_changes_seen_total", "Leader changes seen.", .counter) { $0.leaderChanges }
    gauge("etcd_server_proposals_committed_total", "Index of the last committed entry.") { $0.commitIndex }
    gauge("etcd_server_proposals_applied_total", "Index of the last applied entry.") { $0.appliedIndex }
    gauge("etcd_server_proposals_pending", "Pending proposals.") { UInt64(clamping: $0.proposalsPending) }
    gauge("etcd_server_proposals_failed_total", "Proposals that failed.", .counter) { $0.proposalsFailed }
    gauge("tern_raft_term", "The Raft term.") { $0.raft.term }
    gauge("tern_raft_last_index", "Index of the log's last entry.") { $0.lastLogIndex }
    gauge("tern_raft_commit_index", "Index of the last committed entry.") { $0.commitIndex }
    gauge("tern_raft_applied_index", "Index of the last applied entry.") { $0.appliedIndex }
    registry.register("tern_member_readiness", "1 for the state that this member is in.", .gauge) {
      let readiness = member.status.readiness
      let states = Readiness.allCases.filter { $0 != .unknown }
      return states.map { ("state=\"\($0.rawValue)\"", $0 == readiness ? "1" : "0") }
    }
    registry.register("tern_member_withdrawn", "1 while this member sends its clients to others.", .gauge) {
      member.withdrawal == nil ? "0" : "1"
    }
    registry.register("tern_raft_election_timeout_seconds", "The present election timeout.", .gauge) {
      "\(Double(member.status.electionTimeout / 1_000_000) / 1000)"
    }
    registry.register("etcd_mvcc_put_total", "Puts applied at this member.", .counter) {
      "\(member.changeCounts.puts)"
    }
    registry.register("etcd_debugging_mvcc_total_put_size_in_bytes", "Bytes of applied puts.", .gauge) {
      "\(member.changeCounts.putBytes)"
    }
    registry.register("etcd_debugging_mvcc_keys_total", "Keys at the current revision.", .gauge) { [keys] in
      keys.current(of: member).map { "\($0)" } ?? "NaN"
    }
    registry.register("etcd_mvcc_delete_total", "Keys deleted at this member.", .counter) {
      "\(member.changeCounts.deletes)"
    }
    registry.register(
      "etcd_server_id", "This member's ID; always 1.", .gauge,
      series: { [("server_id=\"\(member.identity.memberID)\"", "1")] })
  }

  private func observePeers(_ member: any ServingMember) {
    @Sendable func peers(label: String) -> [(labels: String, counters: PeerTraffic.Counters)] {
      guard let traffic = member.peerTraffic else { return [] }
      return member.status.members.filter { $0.id != member.identity.memberID }.map {
        ("\(label)=\"\($0.id)\"", traffic[$0.id])
      }
    }
    registry.register("etcd_network_peer_sent_bytes_total", "Bytes sent to a peer.", .counter) {
      peers(label: "To").map { ($0.labels, "\($0.counters.sentBytes.current)") }
    }
    registry.register("etcd_network_peer_received_bytes_total", "Bytes received from a peer.", .counter) {
      peers(label: "From").map { ($0.labels, "\($0.counters.receivedBytes.current)") }
    }
    registry.register("etcd_network_peer_sent_failures_total", "Failed connections to a peer.", .counter) {
      peers(label: "To").map { ($0.labels, "\($0.counters.sendFailures.current)") }
    }
    registry.register("etcd_network_peer_round_trip_time_seconds", "Round trips to a peer.") {
      peers(label: "To").map { ($0.labels, $0.counters.roundTrips) }
    }
    registry.register(
      "etcd_network_active_peers", "Peers that are connected.", .gauge,
      series: {
        let local = "\(member.identity.memberID)"
        return member.status.members.filter { $0.id != member.identity.memberID }.map {
          ("Local=\"\(local)\",Remote=\"\($0.id)\"", $0.isConnected ? "1" : "0")
        }
      })
  }

  private func observeSystem(_ keyspace: Keyspace) {
    registry.register("etcd_debugging_auth_revision", "The revision of users and roles.", .gauge) {
      "\(keyspace.system.auth.revision)"
    }
    registry.register("tern_auth_enabled", "1 while authentication is enabled.", .gauge) {
      keyspace.isAuthEnabled ? "1" : "0"
    }
    registry.register("tern_feature_level", "The level of the formats that the cluster uses.", .gauge) {
      "\(keyspace.system.level.rawValue)"
    }
    registry.register("etcd_debugging_server_alarms", "1 for each active alarm.", .gauge) {
      keyspace.system.alarms.map { ("alarm_type=\"\($0.name)\",server_id=\"\(MemberID($0.member))\"", "1") }
    }
    registry.register("tern_alarm_active", "1 while any member has an alarm of this type.", .gauge) {
      let alarms = keyspace.system.alarms
      return [("NOSPACE", Alarm.Kind.noSpace), ("CORRUPT", .corrupt)].map { name, kind in
        ("type=\"\(name)\"", alarms.contains { $0.kind == kind } ? "1" : "0")
      }
    }
  }

  private func observeKeyspace(_ keyspace: Keyspace) {
    registry.register("etcd_debugging_mvcc_current_revision", "The current revision.", .gauge) {
      "\(keyspace.position.revision)"
    }
    registry.register("etcd_debugging_mvcc_compact_revision", "The revision of the last compaction.", .gauge)
    {
      "\(keyspace.position.compactRevision)"
    }
    registry.register("etcd_debugging_mvcc_db_compaction_keys_total", "Versions compacted away.", .counter) {
      "\(keyspace.store.compactedVersions)"
    }
    registry.register("etcd_mvcc_db_total_size_in_bytes", "Bytes of the data file.", .gauge) {
      ((try? keyspace.store.sizes()).map { "\($0.file)" }) ?? "NaN"
    }
    registry.register("etcd_mvcc_db_total_size_in_use_in_bytes", "Bytes of pages in use.", .gauge) {
      ((try? keyspace.store.sizes()).map { "\($0.inUse)" }) ?? "NaN"
    }
    registry.register("tern_keyspace_delta_bytes", "Bytes of changes since the last checkpoint.", .gauge) {
      "\(keyspace.store.deltaBytes)"
    }
  }
}

extension Services {
  package var traffic: ClientTraffic? { context.metrics.traffic }
}
