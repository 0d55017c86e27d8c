import EtcdAPI
package import EtcdClient
import Host
import MemberHealth
import NIOCore
import StoreAdministration

/// The leader that all members follow.
package struct Leadership {
  var leader: UInt64
  var term: UInt64
  var names: [UInt64: String]

  package var leaderName: String { names[leader] ?? "" }

  /// Has the leader hand over to the member with this name.
  package func transfer(to name: String, in store: StoreAccess) async throws {
    guard let target = names.first(where: { $0.value == name })?.key,
      let endpoint = await ClusterSurvey.take(store, timeout: .seconds(1)).leaderEndpoint
    else {
      throw CommandFailure(
        "cannot make member \(name) the leader. Check the cluster with \(ProgramName.quoting("status")).")
    }
    try await ClusterSurvey.withClient(store.to([endpoint]), .seconds(5)) { client throws(CallFailure) in
      try await client.moveLeader(to: target)
    }.get()
  }

  /// Waits until every member is ready and follows one leader.
  package static func stable(in store: StoreAccess) async throws -> Leadership {
    let end = NIODeadline.now() + FailoverRun.timeout
    var problem = ""
    while NIODeadline.now() < end {
      let survey = await ClusterSurvey.take(store, timeout: .seconds(1))
      let responses = survey.members.compactMap { try? $0.response.get() }
      if responses.count == store.endpoints.count, let first = responses.first,
        responses.allSatisfy(\.readiness.isReady),
        responses.allSatisfy({ $0.leader == first.leader && $0.raftTerm == first.raftTerm })
      {
        let names = Dictionary(survey.members.map { ($0.id, $0.name) }) { first, _ in first }
        return Leadership(leader: first.leader, term: first.raftTerm, names: names)
      }
      problem = StatusReport(survey).text()
      try await Task.sleep(for: .milliseconds(50))
    }
    throw CommandFailure(
      "timed out waiting for all members to be ready and to agree on a leader:\n\(problem)")
  }
}
