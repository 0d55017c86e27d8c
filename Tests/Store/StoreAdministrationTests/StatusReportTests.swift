import EtcdAPI
import EtcdClient
import HTTP2
import MemberHealth
import SwiftProtobuf
import Testing

@testable import StoreAdministration

@Suite("Status report")
struct StatusReportTests {
  private func member(
    _ id: UInt64, leader: UInt64, term: UInt64 = 2, index: UInt64 = 10, isLearner: Bool = false,
    errors: [String?] = []
  ) -> ClusterSurvey.Member {
    let response = Etcdserverpb_StatusResponse.with {
      $0.header.memberID = id
      $0.leader = leader
      $0.raftTerm = term
      $0.raftIndex = index
      $0.raftAppliedIndex = index
      $0.errors = errors.compactMap(\.self)
    }
    return .init(name: "m\(id)", id: id, endpoint: nil, isLearner: isLearner, response: .success(response))
  }

  private let unreachable = ClusterSurvey.Member(
    name: "down", id: 9, endpoint: nil, isLearner: false,
    response: .failure(CallFailure(GRPCStatus(.unavailable, "refused"), isSurelyUndone: true)))

  private func report(_ members: ClusterSurvey.Member...) -> StatusReport {
    StatusReport(ClusterSurvey(clusterID: 1, members: members))
  }

  @Test("given two of three members that agree on a leader, then there is a quorum")
  func quorum() {
    let report = report(member(0xA, leader: 0xA), member(0xB, leader: 0xA, index: 7), unreachable)

    #expect(report.hasQuorum)
    #expect(report.members.map(\.role) == ["leader", "follower", "unreachable"])
    #expect(report.members.map(\.lag) == [0, 3, nil])
    #expect(report.text().contains("quorum: 2 of 3 members reachable; leader is m10\ndown: "))
  }

  @Test("given many nodes, then the text shows those that are not ready, and the totals")
  func manyNodes() {
    var report = report(member(1, leader: 1))
    report.nodes = (1...100).map { .init(name: "node-\($0)", ready: $0 != 77, simulated: true, pods: 2) }

    let text = report.text()

    #expect(text.contains("node-77") && !text.contains("node-78"))
    #expect(text.contains("99 of 100 nodes ready, with 200 pods"))
  }

  @Test("given members that refuse the user, then the quorum is lost only if it would be with them too")
  func refusals() {
    var refusing = unreachable
    refusing.response = .failure(CallFailure(GRPCStatus(.permissionDenied, "denied"), isSurelyUndone: true))

    #expect(report(refusing, refusing, unreachable).text().contains("QUORUM UNKNOWN"))
    #expect(report(refusing, unreachable, unreachable).text().contains("NO QUORUM"))
  }

  @Test("given different terms, no leader, or agreement only with a learner, then there is no quorum")
  func noQuorum() {
    #expect(!report(member(1, leader: 1), member(2, leader: 1, term: 1), unreachable).hasQuorum)
    #expect(!report(member(1, leader: 0), member(2, leader: 0), member(3, leader: 0)).hasQuorum)
    #expect(!report(member(1, leader: 1), member(2, leader: 1, isLearner: true), unreachable).hasQuorum)
  }

  @Test(arguments: Readiness.allCases.filter { !$0.isReady })
  func `a member that is not ready is named with its cause, and counts for no quorum`(cause: Readiness) {
    let sick = member(3, leader: 1, errors: [cause.statusError])

    let withTwo = report(member(1, leader: 1), member(2, leader: 1), sick)
    let withOne = report(member(1, leader: 1), unreachable, sick)

    #expect(withTwo.acceptsWrites && withTwo.members.map(\.readiness) == [.ready, .ready, cause])
    #expect(
      withTwo.text().contains(
        "quorum: 2 of 3 members ready; leader is m1\nm3 is not ready: \(cause.summary). "))
    #expect(!withOne.hasQuorum && !withOne.acceptsWrites && withOne.text().contains("NO QUORUM"))
  }

  @Test(
    arguments: [
      (["memberID:2 alarm:NOSPACE "], false), (["alarm:CORRUPT"], false),
      (["memberID:9 alarm:CORRUPT", ReportedAlarm.statusError(ofFenced: 9)], true),
    ] as [([String], Bool)])
  func `an alarm stops writes unless its member was fenced`(errors: [String], acceptsWrites: Bool) {
    let report = report(
      member(1, leader: 1, errors: errors), member(2, leader: 1, errors: errors), unreachable)

    #expect(report.hasQuorum && report.acceptsWrites == acceptsWrites)
    #expect(report.text().contains("NO WRITES") == !acceptsWrites)
  }
}
