import EtcdAPI
import EtcdClient
import MemberHealth
import SwiftProtobuf
import Testing

@testable import StoreAdministration

/// What the process with this ID says, if it believes in the members 1 to `count`. Its port is its ID.
private func reply(
  _ id: UInt64, lists count: UInt64, leader: UInt64 = 0, term: UInt64 = 2, applied: UInt64 = 10,
  cluster: UInt64 = 1, _ readiness: Readiness = .ready
) -> EndpointReply {
  let status = Etcdserverpb_StatusResponse.with {
    ($0.header.clusterID, $0.header.memberID) = (cluster, id)
    ($0.leader, $0.raftTerm, $0.raftAppliedIndex) = (leader, term, applied)
    $0.errors = [readiness.statusError].compactMap(\.self)
  }
  let list = Etcdserverpb_MemberListResponse.with {
    $0.header.clusterID = cluster
    $0.members = (1...count).map { id in .with { ($0.id, $0.clientUrls) = (id, ["http://host:\(id)"]) } }
  }
  return EndpointReply(endpoint: Endpoint(host: "host", port: Int(id)), status: .success(status), list: list)
}

/// The surveys for the replies in this order and in the opposite one.
private func surveys(_ replies: EndpointReply...) -> [ClusterSurvey] {
  let store = StoreAccess(endpoints: replies.map(\.endpoint))
  return [replies, replies.reversed()].map { ClusterSurvey($0, of: store) }
}

@Suite struct ClusterSurveyTests {
  @Test func `the list is the leader's, and processes that it lacks are named`() {
    let surveys = surveys(
      reply(4, lists: 5, term: 9), reply(5, lists: 5, term: 0), reply(2, lists: 2, leader: 1, applied: 11),
      reply(1, lists: 3, leader: 1))

    for survey in surveys {
      #expect(survey.members.map(\.readiness) == [.ready, .ready, nil])
      #expect(survey.nonMembers.map(\.port) == [4, 5])
      #expect(
        StatusReport(survey).hasQuorum && StatusReport(survey).text().contains("host:4 is not a member"))
    }
  }

  @Test func `a deposed leader gives neither the list nor the leader's endpoint`() {
    for survey in surveys(reply(1, lists: 2, leader: 1), reply(2, lists: 3, leader: 2, term: 3)) {
      #expect(survey.members.count == 3 && survey.leaderEndpoint?.port == 2)
    }
  }

  @Test func `without a leader, the list is from the member that has seen the most`() {
    let surveys = surveys(
      reply(1, lists: 2, term: 1, applied: 99), reply(2, lists: 3, applied: 11), reply(3, lists: 4),
      reply(5, lists: 5, term: 9, .notAMember))

    #expect(surveys.map(\.members.count) == [3, 3])
  }

  @Test func `another cluster at a member's address gives no list, and counts for no quorum`() {
    let surveys = surveys(
      reply(1, lists: 3, leader: 1), reply(2, lists: 3, leader: 1),
      reply(3, lists: 4, leader: 3, term: 9, cluster: 2))

    for survey in surveys { #expect(survey.members.map(\.readiness) == [.ready, .ready, nil]) }
  }

  @Test func `a leader's list is final once a majority follows it`() {
    let (leader, follower) = (reply(1, lists: 3, leader: 1), reply(2, lists: 3, leader: 1))

    #expect([leader, follower].hasConfirmedList(asked: 3))
    #expect(![leader].hasConfirmedList(asked: 3))
    #expect(![follower, reply(3, lists: 3, leader: 1)].hasConfirmedList(asked: 3))
  }

  @Test func `the list of a deposed leader or of a quick other cluster is not final`() {
    let deposed = reply(1, lists: 3, leader: 1)

    #expect(![deposed, reply(2, lists: 3, leader: 3, term: 3)].hasConfirmedList(asked: 3))
    #expect(![deposed, deposed, deposed].hasConfirmedList(asked: 5))
    #expect(![reply(1, lists: 1, leader: 1, cluster: 2)].hasConfirmedList(asked: 3))
  }
}
