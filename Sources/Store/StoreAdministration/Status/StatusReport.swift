import EtcdAPI
import EtcdClient
import HTTP2
import MemberHealth
import Reporting

/// The state of a cluster as `tern status --output json` writes it. Fields are only ever added.
package struct StatusReport: Codable, Sendable {
  struct Member: Codable, Sendable {
    var name: String
    /// Hexadecimal, as etcdctl shows it.
    var id: String
    var endpoint: String?
    /// `leader`, `follower`, `learner`, or `unreachable`.
    var role: String
    /// Absent if it is unreachable.
    var readiness: Readiness?
    var version: String?
    /// Bytes of the store's file, and those of it in use.
    var dbSize: Int64?
    var dbSizeInUse: Int64?
    /// The leader that this member follows; absent when it knows none.
    var leader: String?
    var term: UInt64?
    var raftIndex: UInt64?
    var appliedIndex: UInt64?
    /// Entries that it has yet to apply, by the furthest member's log.
    var lag: UInt64?
    var errors: [String]
  }

  package struct APIServer: Codable, Sendable {
    var endpoint: String
    /// `ready`, `not ready` or `unreachable`.
    package var state: String
    /// Watches that it serves, and the memory that it takes, in bytes.
    var watches: Int?
    var memory: UInt64?
    /// Why it is unreachable or not ready, if that is known.
    var error: String?

    package init(endpoint: String, state: String, watches: Int?, memory: UInt64?, error: String? = nil) {
      self.error = error
      self.endpoint = endpoint
      self.state = state
      self.watches = watches
      self.memory = memory
    }
  }

  var schema = 1
  var clusterID: String?
  /// A majority of the voters is ready, and follows one leader in one term.
  package var hasQuorum: Bool
  /// There is a quorum, and `alarms` is empty.
  package var acceptsWrites: Bool
  /// The names of the alarms that restrict writes.
  var alarms: [String]
  /// Present if members have refused the user, and there might be a quorum with them.
  var accessDenied: Bool?
  var leader: String?
  var members: [Member]
  /// The name of the member that has no API server beside it. Absent if there is none, or it is not known.
  package var arbiter: String?
  /// The endpoints at which a process responds that is no member. Absent if there are none.
  var nonMembers: [String]?
  /// Absent where their keys are not on this machine, so that they can't be asked.
  package var apiServers: [APIServer]?
  /// Absent without a `[nodes]` section.
  package var components: [Component]?
  /// Absent without a `[nodes]` section, and while no API server responds.
  package var nodes: [Node]?
  /// The URL of the dashboard of `tern up`, with its token. Absent if none runs, and for other users.
  package var dashboard: String?

  package init(_ survey: ClusterSurvey) {
    clusterID = survey.clusterID.map(Self.hexadecimal)
    let responses = survey.members.compactMap { try? $0.response.get() }
    let furthest = responses.map(\.raftIndex).max() ?? 0
    members = survey.members.map { Member($0, furthest: furthest) }
    nonMembers = survey.nonMembers.isEmpty ? nil : survey.nonMembers.map(\.description)
    // A member that is behind may still have an alarm that was disarmed.
    let raised = responses.filter(\.readiness.isReady).flatMap { ReportedAlarm.all(in: $0.errors) }
    alarms = Set(raised.filter(\.restrictsWrites).map(\.name)).sorted()

    struct Leadership: Hashable {
      var leader: UInt64
      var term: UInt64
    }
    var followers: [Leadership: Int] = [:]
    for member in survey.members where !member.isLearner {
      guard let response = try? member.response.get(), response.readiness.isReady else { continue }
      followers[Leadership(leader: response.leader, term: response.raftTerm), default: 0] += 1
    }
    let voters = survey.members.count { !$0.isLearner }
    let largest = followers.max { $0.value < $1.value }
    hasQuorum = (largest?.value ?? 0) * 2 > voters
    acceptsWrites = hasQuorum && alarms.isEmpty
    let refusing = survey.members.count { !$0.isLearner && $0.refusesUser }
    if !hasQuorum, refusing > 0, ((largest?.value ?? 0) + refusing) * 2 > voters { accessDenied = true }
    leader = hasQuorum ? largest.map { Self.hexadecimal($0.key.leader) } : nil
  }

  static func hexadecimal(_ number: UInt64) -> String {
    String(number, radix: 16)
  }

  package func text() -> String {
    var table = NarrowTable([
      ("NAME", .left), ("ENDPOINT", .left), ("ROLE", .left), ("ETCD API", .left), ("DB SIZE", .right),
      ("TERM", .right), ("APPLIED", .right), ("LAG", .right),
    ])
    for member in members {
      let numbers = [member.term, member.appliedIndex, member.lag].map { $0.map(String.init) ?? "-" }
      table.add(
        [
          member.name.isEmpty ? "-" : member.name, member.endpoint ?? "-",
          member.role + (member.name == arbiter ? " (arbiter)" : ""), member.version ?? "-",
          member.dbSize.map(Text.bytes) ?? "-",
        ] + numbers)
    }
    return table.text() + "\n\n" + ([verdict] + problems).joined(separator: "\n") + apiServersText()
      + componentsText() + nodesText() + (dashboard.map { "\n\ndashboard: \($0)" } ?? "")
  }

  private var verdict: String {
    let responding = members.count { $0.readiness != nil }
    let ready = members.count { $0.readiness == .ready }
    if hasQuorum {
      let name = members.first { $0.id == leader && !$0.name.isEmpty }?.name ?? leader ?? "-"
      return "quorum: \(ready) of \(members.count) members \(ready < responding ? "ready" : "reachable"); "
        + "leader is \(name)"
    }
    if accessDenied == true {
      return "QUORUM UNKNOWN: the members are running, but refuse this client.\n"
        + "Check --cacert, --cert, --key and --user."
    }
    let start = "NO QUORUM: \(responding) of \(members.count) members reachable"
    guard responding > 0 else {
      return start + ".\nStart the cluster, or select another with --config or --endpoints."
    }
    guard members.contains(where: { $0.readiness?.isLocalFault == true }) else {
      return start + ", and no majority agrees on a leader.\n"
        + "Check the logs of the members that are down, and restart them."
    }
    return start + ", and \(ready) ready.\nRepair those that are not ready, or restart those that are down."
  }

  /// One line for each cause, with what to do next.
  private var problems: [String] {
    // While most members are down, the rest lack a leader through no fault of their own.
    let isMajorityUp = members.count { $0.readiness != nil } * 2 > members.count
    let unready = members.compactMap { member -> String? in
      guard isMajorityUp || member.readiness != .noLeader else { return nil }
      return member.readiness?.explanation.map { "\(member.label) is \($0)" }
    }
    let otherErrors = members.compactMap { member -> String? in
      let explained = [member.readiness?.statusError, Readiness.noLeader.statusError, Member.noLeaderError]
      let errors = member.errors.filter { !explained.contains($0) }
      guard let first = errors.first else { return nil }
      guard member.readiness == nil else { return "\(member.label): \(errors.joined(separator: "; "))" }
      // The error of an unreachable member begins with a gRPC code, which tells a reader nothing.
      let cause = first.drop { $0 != " " }.dropFirst()
      return member.name.isEmpty && cause.contains(member.label) ? String(cause) : "\(member.label): \(cause)"
    }
    return unready + otherErrors
      + (nonMembers ?? []).map { "\($0) is \(Readiness.notAMember.summary). \(Readiness.notAMember.advice)" }
      + alarms.map { "NO WRITES: the alarm \($0) is raised. \(ReportedAlarm.advice(for: $0))" }
  }

  private func apiServersText() -> String {
    guard let apiServers else { return "" }
    var table = Table([("API SERVER", .left), ("STATE", .left), ("WATCHES", .right), ("MEMORY", .right)])
    for server in apiServers {
      table.add([
        server.endpoint, server.state, server.watches.map(String.init) ?? "-",
        server.memory.map { Text.bytes(Int64(clamping: $0)) } ?? "-",
      ])
    }
    let errors = apiServers.compactMap { server in server.error.map { "\n\(server.endpoint): \($0)" } }
    return "\n\n" + table.text() + errors.joined()
  }
}

extension ClusterSurvey.Member {
  /// Whether it has responded, but not accepted the TLS handshake or the user.
  fileprivate var refusesUser: Bool {
    guard case .failure(let failure) = response else { return false }
    return [.failedPrecondition, .invalidArgument, .permissionDenied, .unauthenticated].contains(
      failure.status.code)
  }
}

extension StatusReport.Member {
  fileprivate static let noLeaderError = "knows no leader"

  fileprivate var label: String { name.isEmpty ? endpoint ?? id : name }

  init(_ member: ClusterSurvey.Member, furthest: UInt64) {
    name = member.name
    id = StatusReport.hexadecimal(member.id)
    endpoint = member.endpoint?.description
    switch member.response {
    case .failure(let failure):
      role = "unreachable"
      errors = ["\(failure)"]
    case .success(let response):
      role = response.leads ? "leader" : response.isLearner || member.isLearner ? "learner" : "follower"
      readiness = response.readiness
      version = response.version
      dbSize = response.dbSize
      dbSizeInUse = response.dbSizeInUse
      leader = response.leader == 0 ? nil : StatusReport.hexadecimal(response.leader)
      term = response.raftTerm
      raftIndex = response.raftIndex
      appliedIndex = response.raftAppliedIndex
      lag = furthest - min(response.raftAppliedIndex, furthest)
      errors = response.errors + (response.leader == 0 ? [Self.noLeaderError] : [])
    }
  }
}
