import EtcdAPI
package import EtcdClient
import HTTP2
import Host
import NIOCore
import SwiftProtobuf

/// The calls behind `tern member`. Members are given by name or by hexadecimal ID.
package struct MemberAdministration {
  private let client: EtcdClient
  private let store: StoreAccess

  /// `client` is connected to `store`.
  package init(_ client: EtcdClient, of store: StoreAccess) {
    self.client = client
    self.store = store
  }

  /// The leader's list. It needs no quorum, and may be stale without one.
  package func list() async throws -> MemberReport {
    if let list = await ClusterSurvey.memberList(store, timeout: .seconds(2)) {
      return MemberReport(list.header, list.members)
    }
    // The client waits longer, and names the cause of a failure.
    let response = try await members(linearizable: false)
    return MemberReport(response.header, response.members)
  }

  /// The cluster learns `name` when the member starts. Here it serves for the instructions.
  package func add(name: String, peerURLs: [String], isLearner: Bool) async throws -> MemberReport {
    guard try await !members().members.contains(where: { $0.name == name }) else {
      throw CommandFailure("a member named \(name) already exists; remove it first, or choose another name")
    }
    let request = Etcdserverpb_MemberAddRequest.with { ($0.peerUrls, $0.isLearner) = (peerURLs, isLearner) }
    let response: Etcdserverpb_MemberAddResponse = try await call(
      RPC.Cluster.memberAdd, request, "add \(name)")
    var report = MemberReport(response.header, response.members)
    let added = MemberReport.Member(response.member)
    let initialCluster = report.members.flatMap { member in
      let known = member.id == added.id ? name : member.name
      return member.peerURLs.map { "\(known.isEmpty ? member.id : known)=\($0)" }
    }.joined(separator: ",")
    (report.member, report.initialCluster) = (added, initialCluster)
    report.message = """
      Added \(name) (\(added.id)) as a \(isLearner ? "learner" : "voter").
      Add it to cluster.conf on every machine, with its client and metrics addresses:

        [[members]]
        name = "\(name)"
        client = "\(Self.address(port: 2379, beside: added.peerURLs))"
        peer = [\(added.peerURLs.map { "\"\($0)\"" }.joined(separator: ", "))]
        metrics = "\(Self.address(port: 2381, beside: added.peerURLs))"
        initial-cluster-state = "existing"

      Then start it with an empty data directory:

        \(ProgramName.current) master --name \(name)

      Or start \(ProgramName.quoting("etcd")) with these variables:

        ETCD_NAME="\(name)"
        ETCD_INITIAL_CLUSTER="\(initialCluster)"
        ETCD_INITIAL_ADVERTISE_PEER_URLS="\(added.peerURLs.joined(separator: ","))"
        ETCD_INITIAL_CLUSTER_STATE="existing"
      \(isLearner ? "\nWhen it has caught up, run \(ProgramName.quoting("member promote \(name)"))." : "")
      """
    return report
  }

  /// A member with the usual peer port probably has the other usual ports too. Any other gets a placeholder.
  private static func address(port: Int, beside peerURLs: [String]) -> String {
    guard let host = peerURLs.first?.split(separator: "/").last, host.hasSuffix(":2380") else {
      return "HOST:PORT"
    }
    return "\(host.dropLast(4))\(port)"
  }

  package func remove(_ nameOrID: String) async throws -> MemberReport {
    let (id, member) = try await find(nameOrID)
    let response: Etcdserverpb_MemberRemoveResponse = try await call(
      RPC.Cluster.memberRemove, Etcdserverpb_MemberRemoveRequest.with { $0.id = id }, "remove \(member.label)"
    )
    var report = MemberReport(response.header, response.members)
    report.member = member
    report.message = """
      Removed \(member.label). It stops by itself and cannot rejoin with its data. Disable its service, and \
      take it out of cluster.conf and of the clients' endpoints.
      """
    return report
  }

  /// As `remove`, but leaves one of `masters` to `removeMaster`, also if its member is gone already.
  package func remove(
    _ nameOrID: String, orMasterAmong masters: [String], by removeMaster: (String) async throws -> Void
  ) async throws -> MemberReport {
    let before = try await members()
    let byID = before.members.first { $0.id == UInt64(nameOrID, radix: 16) }
    let name = byID?.name ?? nameOrID
    guard masters.contains(name) else { return try await remove(nameOrID) }
    try await removeMaster(name)
    var report = MemberReport(before.header, before.members.filter { $0.name != name })
    report.member = before.members.first { $0.name == name }.map(MemberReport.Member.init)
    report.message = """
      Removed the master \(name), with its member and its Node. If the machine still exists, it has the cluster's \
      keys until you run `tern reset` there.
      """
    return report
  }

  package func update(_ nameOrID: String, peerURLs: [String]) async throws -> MemberReport {
    let (id, member) = try await find(nameOrID)
    let request = Etcdserverpb_MemberUpdateRequest.with { ($0.id, $0.peerUrls) = (id, peerURLs) }
    let response: Etcdserverpb_MemberUpdateResponse = try await call(
      RPC.Cluster.memberUpdate, request, "update \(member.label)")
    var report = MemberReport(response.header, response.members)
    report.member = report.members.first { $0.id == member.id }
    report.message = """
      The peers now reach \(member.label) at \(peerURLs.joined(separator: ",")). Change its peer address in \
      cluster.conf, and restart it.
      """
    return report
  }

  package func promote(_ nameOrID: String) async throws -> MemberReport {
    let (id, member) = try await find(nameOrID)
    let response: Etcdserverpb_MemberPromoteResponse = try await call(
      RPC.Cluster.memberPromote, Etcdserverpb_MemberPromoteRequest.with { $0.id = id },
      "promote \(member.label)")
    var report = MemberReport(response.header, response.members)
    report.member = report.members.first { $0.id == member.id }
    report.message = "Promoted \(member.label) to a voter. Add it to the clients' endpoints."
    return report
  }

  private func members(linearizable: Bool = true) async throws -> Etcdserverpb_MemberListResponse {
    let request = Etcdserverpb_MemberListRequest.with { $0.linearizable = linearizable }
    return try await call(RPC.Cluster.memberList, request, "list the members", kind: .read)
  }

  private func find(_ nameOrID: String) async throws -> (id: UInt64, member: MemberReport.Member) {
    let members = try await members().members
    var matches = members.filter { $0.id == UInt64(nameOrID, radix: 16) }
    if matches.isEmpty { matches = members.filter { !$0.name.isEmpty && $0.name == nameOrID } }
    guard let match = matches.first, matches.count == 1 else {
      let known = members.map { MemberReport.Member($0).label }.joined(separator: ", ")
      throw CommandFailure(
        matches.isEmpty
          ? "no member has the name or ID \(nameOrID); the members are \(known)"
            + (members.contains(where: \.name.isEmpty)
              ? ". An added member has only its ID until it has started" : "")
          : "several members are named \(nameOrID); give the ID of one of \(known)")
    }
    return (match.id, MemberReport.Member(match))
  }

  private func call<Response: Message>(
    _ rpc: RPC, _ request: some Message, _ purpose: String, kind: RetryPolicy.Kind = .write
  ) async throws -> Response {
    do {
      return try await client.unary(rpc, request, kind: kind)
    } catch {
      throw CommandFailure(
        "cannot \(purpose): \(error.status.message)\(Self.advice(for: error.status, kind))")
    }
  }

  private static func advice(for status: GRPCStatus, _ kind: RetryPolicy.Kind) -> String {
    if status.message.hasSuffix("unhealthy cluster") || status.message.hasSuffix("started members") {
      return ". The change would endanger the quorum: start or remove the members that are down first, and "
        + "repair those that \(ProgramName.quoting("status")) shows as not ready"
    }
    if status.message.hasSuffix("in sync with leader") { return ". Start it, and let it catch up" }
    guard status.code == .unavailable || status.code == .deadlineExceeded else { return "" }
    return kind == .write
      ? ". The change may still take effect: check with \(ProgramName.quoting("member list"))"
      : ". Check with \(ProgramName.quoting("status"))"
  }
}
