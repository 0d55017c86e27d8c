import ContainerStatistics
import Testing

struct CadvisorPageTests {
  private let pod = CgroupLabels.Pod(namespace: "team", name: "web", uid: "u1")

  @Test func `each runtime's sandboxes and containers have the names that cAdvisor gives them`() {
    var snapshot = NodeSnapshot(time: 5)
    for cgroup in ContainerCgroupName.candidates(id: "c1", podCgroup: "/p") {
      for container in ["app", nil] {
        let labels = CgroupLabels(
          cgroup: cgroup, pod: pod, container: container, id: "c1", attempt: 2, image: "i")
        snapshot.cgroups.append(.init(labels: labels, sample: CgroupSample()))
      }
    }

    let expected = [
      #"container="app",id="/p/c1",image="i",name="c1""#, #"container="",id="/p/c1",image="i",name="c1""#,
      #"container="app",id="/p/crio-c1",image="i",name="k8s_app_web_team_u1_2""#,
      #"container="POD",id="/p/crio-c1",image="i",name="k8s_POD_web_team_u1_2""#,
    ]
    #expect(
      samples(of: snapshot).suffix(4)
        == expected.map { #"container_last_seen{\#($0),namespace="team",pod="web"} 5"# })
    #expect(
      ContainerCgroupName.candidates(id: "c1", podCgroup: "/p.slice") == [
        "/p.slice/cri-containerd-c1.scope", "/p.slice/crio-c1.scope",
      ])
  }

  @Test func `a name that a pod has chosen stays within its label`() {
    let traffic = InterfaceCounters.Direction(bytes: 1, packets: 1, errors: 1, drops: 1)
    var cgroup = NodeSnapshot.Cgroup(labels: CgroupLabels(cgroup: "/a\"\n"), sample: CgroupSample())
    cgroup.interfaces = [.init(name: #"e"}\"#, received: traffic, sent: traffic)]
    var snapshot = NodeSnapshot(time: 5)
    snapshot.cgroups = [cgroup]

    let labels = #"container="",id="/a\"\n",image="",name="",namespace="",pod="",interface="e\"}\\""#
    #expect(samples(of: snapshot).contains("container_network_receive_bytes_total{\(labels)} 1"))
  }

  @Test func `a large page comes in bounded pieces, with each header and each series once`() {
    var sample = CgroupSample()
    (sample[.rss], sample[.cache]) = (1, 2)
    var snapshot = NodeSnapshot(time: 5)
    snapshot.cgroups = (0..<1000).map {
      .init(labels: CgroupLabels(cgroup: "/\($0)", pod: pod), sample: sample)
    }

    let (all, sizes) = (lines(of: snapshot), CadvisorPage(snapshot).map(\.count))

    #expect(sizes.count > 4 && sizes.allSatisfy { (1...66_000).contains($0) })
    #expect(Set(all).count == all.count && all.count == 3 * 1002 + 2 * 3)
  }

  @Test func `the machine has its identifiers, and what could not be read is an error`() {
    var snapshot = NodeSnapshot(time: 5)
    #expect(samples(of: snapshot) == ["container_scrape_error 1", "machine_scrape_error 1"])

    snapshot.machine = .init()
    snapshot.machine?.cores = 4
    snapshot.machine?.bootID = "b"

    #expect(samples(of: snapshot).contains(#"machine_cpu_cores{boot_id="b",machine_id="",system_uuid=""} 4"#))
  }

  @Test func `a device's numbers are unpacked as the C library packs them`() {
    #expect(DeviceNumber(packed: 0x11_0301) == DeviceNumber(major: 259, minor: 257))
  }
}
