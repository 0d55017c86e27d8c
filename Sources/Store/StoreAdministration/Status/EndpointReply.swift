package import EtcdAPI
import EtcdClient
package import MemberHealth

/// What the process at one endpoint has said. It need not be a member.
struct EndpointReply: Sendable {
  var endpoint: Endpoint
  var status: Result<Etcdserverpb_StatusResponse, CallFailure>
  var list: Etcdserverpb_MemberListResponse?

  /// Nil if it has given no status.
  fileprivate var rank: MemberListRank? {
    (try? status.get()).map {
      MemberListRank(
        $0.readiness, knowsLeader: $0.leader != 0, leads: $0.leads,
        term: $0.raftTerm, appliedIndex: $0.raftAppliedIndex)
    }
  }
}

extension [EndpointReply] {
  /// The leader's, or else that of the highest `MemberListRank`.
  ///
  /// The terms of two clusters cannot be compared. If an endpoint leads to another one, the list is from the cluster
  /// in which more of the endpoints follow a leader.
  var memberList: Etcdserverpb_MemberListResponse? { best?.list }

  /// Whether `memberList` is a leader's that the missing replies of `asked` endpoints cannot overrule.
  ///
  /// A deposed leader has no majority of its voters in its term, because its successor was elected by one. And most
  /// endpoints must follow it, so that another cluster at one of them does not win by being quick.
  func hasConfirmedList(asked: Int) -> Bool {
    guard let best, let list = best.list, let leader = try? best.status.get(), leader.leads else {
      return false
    }
    let followers = compactMap { try? $0.status.get() }.filter {
      ($0.header.clusterID, $0.leader, $0.raftTerm) == (
        leader.header.clusterID, leader.leader, leader.raftTerm
      )
    }.map(\.header.memberID)
    let voters = list.members.filter { !$0.isLearner }
    let confirming = voters.count { followers.contains($0.id) }
    return confirming * 2 > voters.count && followers.count * 2 > asked
  }

  private var best: EndpointReply? {
    let led = compactMap { try? $0.status.get() }.filter { $0.leader != 0 && $0.readiness != .notAMember }
    let lists = filter { $0.list?.members.isEmpty == false }
    let ranked = lists.compactMap { reply in
      reply.rank.map { rank in
        (
          followers: led.count { $0.header.clusterID == reply.list?.header.clusterID }, rank: rank,
          reply: reply
        )
      }
    }
    return ranked.max { ($0.followers, $0.rank) < ($1.followers, $1.rank) }?.reply ?? lists.first
  }
}

extension Etcdserverpb_StatusResponse {
  package var readiness: Readiness { Readiness(statusErrors: errors, hasLeader: leader != 0) }

  /// Whether the member believes that it is the leader. A deposed one may not know better yet.
  package var leads: Bool { leader != 0 && leader == header.memberID }
}
