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
  var memberList: Etcdserverpb_MemberListResponse? {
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
    let best = ranked.max { ($0.followers, $0.rank) < ($1.followers, $1.rank) }
    return (best?.reply ?? lists.first)?.list
  }
}

extension Etcdserverpb_StatusResponse {
  package var readiness: Readiness { Readiness(statusErrors: errors, hasLeader: leader != 0) }

  /// Whether the member believes that it is the leader. A deposed one may not know better yet.
  package var leads: Bool { leader != 0 && leader == header.memberID }
}
