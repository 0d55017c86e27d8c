import MachineState
import Testing

@testable import MachineMaintenance

@Suite struct ResetPlanTests {
  private var facts = ResetFacts(paths: ResetPaths(MachineLayout()))
  private var options = ResetOptions()
  private var plan: ResetPlan { ResetPlan(facts, options: options) }
  private var cleared: [String] {
    plan.steps.compactMap { if case .clear(let directory, _) = $0 { directory } else { nil } }
  }

  /// A running master of three.
  init() {
    facts.membership = .master(name: "a", refusal: nil)
    facts.runtime = .running(pods: 2)
    facts.units = ["tern.service"]
    facts.entries = [
      "/etc/tern": ["machine.yaml", "node.env"], "/etc/cni/net.d": ["10-tern.conflist"],
      "/var/lib/tern": ["a", "certs", "cluster.json", "snapshots", "volumes"],
      "/var/lib/tern/snapshots": ["a-1.db"], "/var/lib/tern/volumes": ["pvc-1"],
      "/var/lib/tern-node": ["node.json"], "/var/lib/kubelet": ["pods"],
    ]
  }

  @Test func `a master leaves while it runs, and what shows that it was there goes last`() {
    #expect(
      plan.steps == [
        .leaveMasters(name: "a"), .stop(units: ["tern.service"]), .retireNode(name: "a"),
        .removeFile("/var/lib/tern/cluster.json"), .removeFile("/var/lib/tern-node/node.json"),
        .removePods(count: 2), .removeCgroups, .clear(directory: "/var/lib/kubelet", keeping: ["lost+found"]),
        .removeRegistryHosts, .removePodNetwork, .removeRules(keepsNetworkFile: false),
        .clear(directory: "/var/lib/tern", keeping: ["volumes", "snapshots", "lost+found"]),
        .clear(directory: "/var/lib/tern-node", keeping: ["lost+found"]),
        .removeFile("/etc/tern/machine.yaml"),
      ])
    #expect(plan.refusals == [] && plan.warnings == [] && plan.remains.count == 2)
  }

  @Test mutating func `not even --force breaks a quorum`() {
    facts.membership = .master(name: "a", refusal: "no quorum")
    options.force = true

    #expect(plan.refusals == ["no quorum"])
  }

  @Test(arguments: [
    ResetFacts.Membership.node(name: "a", problem: "down"), .masterWithoutQuorum(name: "a", problem: "down"),
    .unmanagedMaster(member: "a"),
  ])
  mutating func `a machine that cannot leave needs --force, and says what is left`(
    state: ResetFacts.Membership
  ) {
    facts.membership = state
    #expect(plan.refusals.count == 1)

    options.force = true

    #expect(plan.refusals == [])
    #expect(
      plan.steps.first == .stop(units: ["tern.service"]) && !plan.steps.contains(.retireNode(name: "a")))
    #expect(plan.remains.contains { $0.contains("Node a") })
  }

  @Test(arguments: [true, false])
  mutating func `the last master warns, and keeps snapshots only if a backup has their keys`(hasBackup: Bool)
  {
    facts.membership = .lastMaster(cluster: "production", mayHaveBackup: hasBackup)

    #expect(plan.warnings.first?.contains("destroys the cluster production") == true)
    #expect(cleared.contains("/var/lib/tern/snapshots") == !hasBackup)
    #expect(!cleared.contains("/var/lib/tern/volumes"))
  }

  @Test(arguments: [true, false])
  mutating func `a machine that may be a clone leaves the cluster alone`(isMaster: Bool) {
    facts.membership = .displaced(name: "a", isMaster: isMaster)

    #expect(plan.refusals == [] && plan.remains.contains { $0.contains("clone") })
    #expect(!plan.steps.contains(.leaveMasters(name: "a")) && !plan.steps.contains(.retireNode(name: "a")))
  }

  @Test mutating func `a master on other hardware is not reset unasked, and leaves the cluster alone`() {
    facts.membership = .masterOnOtherHardware(name: "a", refusal: nil)

    #expect(plan.refusals.contains { $0.contains("tern member remove a") })
    #expect(!plan.steps.contains(.leaveMasters(name: "a")) && !plan.steps.contains(.retireNode(name: "a")))
  }

  @Test mutating func `not even --force resets a master on other hardware that the quorum needs`() {
    facts.membership = .masterOnOtherHardware(name: "a", refusal: "cannot remove a")
    options.force = true

    #expect(plan.refusals == ["cannot remove a"])
  }

  @Test mutating func `what may be the last copy is saved before anything is deleted, and stays`() {
    let copy = LastCopy(form: .backup, file: "/var/lib/tern/x.backup")
    (facts.membership, facts.lastCopy) = (.superseded(by: [], ownsNode: true), copy)

    #expect(plan.steps[1] == .saveData(copy, isRequired: true))
    #expect(plan.steps[2] == .deleteOwnNode(through: []))
    let kept = ["volumes", "snapshots", "x.backup", "lost+found"]
    #expect(plan.steps.contains(.clear(directory: "/var/lib/tern", keeping: kept)))

    options.deletesSnapshots = true
    #expect(plan.steps[1...2] == [.deleteOwnNode(through: []), .removeFile("/var/lib/tern/cluster.json")])
  }

  @Test mutating func `a Node that may belong to a replacement stays`() {
    facts.membership = .superseded(by: [], ownsNode: false)

    #expect(!plan.steps.contains(.deleteOwnNode(through: [])))
  }

  @Test mutating func `data without its settings is not deleted in silence`() {
    (facts.membership, facts.hasStrandedData) = (.outside, true)

    #expect(plan.warnings.first?.contains("last copy") == true)
  }

  @Test mutating func `volumes and snapshots each go only with their flag`() {
    options.deletesVolumes = true
    #expect(cleared.contains("/var/lib/tern/volumes") && !cleared.contains("/var/lib/tern/snapshots"))

    (options.deletesVolumes, options.deletesSnapshots) = (false, true)
    #expect(!cleared.contains("/var/lib/tern/volumes") && cleared.contains("/var/lib/tern/snapshots"))
  }

  @Test mutating func `what the owner has put there stays, even with both flags`() {
    (options.deletesVolumes, options.deletesSnapshots) = (true, true)
    facts.entries["/var/lib/tern"]?.append("backups")
    facts.foreignEntries = ["backups"]

    let kept = ["volumes", "snapshots", "backups", "lost+found"]
    #expect(plan.steps.contains(.clear(directory: "/var/lib/tern", keeping: kept)))
    #expect(plan.remains.map { $0.hasPrefix("/var/lib/tern/backups, ") } == [true])
  }

  @Test mutating func `without the runtime, enough stays for a second reset to remove the sandboxes`() {
    facts.runtime = .down(problem: "refused")
    #expect(plan.refusals.count == 1)
    options.force = true
    #expect(plan.steps.contains(.removeRules(keepsNetworkFile: true)) && plan.steps.contains(.removeCgroups))

    (facts.membership, facts.runtime, facts.units) = (.outside, .running(pods: 2), [])
    facts.entries = ["/etc/cni/net.d": ["10-tern.conflist"]]

    #expect(plan.steps.first == .removePods(count: 2))
    #expect(plan.steps.last == .removeRules(keepsNetworkFile: false))
  }

  @Test mutating func `nothing is done on a machine that was reset, even if another kubelet runs there`() {
    (facts.membership, facts.units) = (.outside, [])
    facts.entries = [
      "/var/lib/tern": ["volumes"], "/var/lib/tern/volumes": ["pvc-1"], "/var/lib/kubelet": ["pods"],
      "/etc/cni/net.d": ["10-flannel.conflist"],
    ]

    #expect(plan.steps == [])
  }

  @Test mutating func `the bridge of another network plugin stays`() {
    facts.entries["/etc/cni/net.d"] = ["10-flannel.conflist"]

    #expect(!plan.steps.contains(.removePodNetwork))
  }

  @Test mutating func `a mount that the kubelet has not made stays, with what is on it`() {
    facts.mountPoints = ["/var/lib/tern", "/var/lib/tern/a/log", "/var/lib/kubelet/pods/1/volumes/token"]

    #expect(
      plan.steps.contains(
        .clear(directory: "/var/lib/tern", keeping: ["volumes", "snapshots", "lost+found", "a"])))
    #expect(plan.steps.contains(.clear(directory: "/var/lib/kubelet", keeping: ["lost+found"])))
    #expect(plan.remains.contains { $0.contains("/var/lib/tern/a/log") })
  }

  @Test mutating func `a staged volume is the kubelet's to detach`() {
    facts.entries["/var/lib/kubelet"] = ["plugins"]
    facts.mountPoints = ["/var/lib/kubelet/plugins/kubernetes.io/csi/d/1/globalmount"]

    #expect(plan.steps.contains(.clear(directory: "/var/lib/kubelet", keeping: ["lost+found"])))
  }

  @Test mutating func `a join that was refused does not make another kubelet's pods ours`() {
    facts.entries = ["/var/lib/tern-node": ["setup.json"], "/var/lib/kubelet": ["pods"]]

    #expect(cleared == ["/var/lib/tern-node"])
  }

  @Test mutating func `nothing behind a symbolic link is deleted`() {
    (facts.links, facts.entries["/var/lib/tern"], options.deletesVolumes) = (["/var/lib/tern"], nil, true)

    #expect(cleared == ["/var/lib/kubelet", "/var/lib/tern-node"])
    #expect(plan.remains.contains { $0.hasPrefix("/var/lib/tern, which is a symbolic link") })
  }

  @Test(arguments: ["plugins/kubernetes.io/csi/d/1/globalmount", "pods/u/volumes/kubernetes.io~csi/pv/mount"])
  mutating func `a master with CSI volumes has to be drained, and a node is warned`(path: String) {
    facts.mountPoints = ["/var/lib/kubelet/" + path]
    #expect(plan.refusals.map { $0.contains("`tern drain a`") } == [true])

    options.force = true
    #expect(plan.refusals == [] && plan.warnings.count == 1)

    (facts.membership, options.force) = (.node(name: "a", problem: nil), false)
    #expect(plan.refusals == [] && plan.warnings.count == 1)
  }
}
