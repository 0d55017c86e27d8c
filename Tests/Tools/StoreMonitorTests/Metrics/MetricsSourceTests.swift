import MemberHealth
import Testing

@testable import StoreMonitor

struct MetricsSourceTests {
  private func sample(_ page: String) -> MemberSample? {
    MemberSample(PrometheusText(page), at: 1, refusedWith: Problem(text: "no user"))
  }

  @Test func `a member that refuses calls is shown with its role, its cause and its own alarms`() throws {
    var model = StoreModel(seeds: ["host:1"])
    let page = """
      etcd_server_id{server_id="a1"} 1
      etcd_server_is_leader 1
      etcd_server_has_leader 1
      tern_raft_term 4
      tern_member_readiness{state="ready"} 0
      tern_member_readiness{state="disk-full"} 1
      etcd_debugging_server_alarms{alarm_type="NOSPACE",server_id="a1"} 1
      """

    model.record(.success(try #require(sample(page))), from: "host:1")

    let master = model.master(atSeed: "host:1")
    #expect(master.role == .leader && master.term == 4 && master.readiness == .diskFull)
    #expect(master.id == "a1" && master.alarms == ["NOSPACE"])
  }

  @Test func `a member stays in its cluster when it begins to refuse calls`() throws {
    var model = StoreModel(seeds: ["host:1", "host:2"])
    let other = MemberSample(
      time: 0, clusterID: 7, id: 2, role: .leader, diagnostics: .failure(Problem(text: "")))
    model.record(.success(other), from: "host:2")

    let page = "etcd_server_id{server_id=\"1\"} 1\netcd_server_has_leader 1"
    model.record(.success(try #require(sample(page))), from: "host:1")

    #expect(model.master(atSeed: "host:1").readiness == .ready)
  }

  @Test func `the page of another program is no sample`() {
    #expect(sample("requests_total 1") == nil)
  }
}
