import KubeObject
import KubeTypes
import MachineState
import Testing

@testable import MachineMaintenance
@testable import MachineMembership

private func node(_ name: String, spec: JSONValue = [:]) -> Node {
  let metadata: JSONValue = ["name": .string(name), "annotations": ["tern.dev/drain": "drained"]]
  let status: JSONValue = ["conditions": [["type": "Ready", "status": "True"]]]
  return Node(["metadata": metadata, "spec": spec, "status": status] as JSONValue)
}

private func pod(_ name: String, of kind: String?, change: (inout JSONValue) -> Void = { _ in }) -> Pod {
  var json: JSONValue = ["metadata": ["name": .string(name), "namespace": "a"]]
  if let kind { json.set("metadata", "ownerReferences", to: [["kind": .string(kind), "controller": true]]) }
  change(&json)
  return Pod(json)
}

/// For m1, while all masters work.
private func healthyPlan(masters count: Int) -> DrainPlan {
  let masters = (1...count).map {
    ClusterSettings.Master(name: "m\($0)", address: IPAddress("10.0.0.1\($0)")!)
  }
  return DrainPlan(
    name: "m1", nodes: masters.map { node($0.name) }, pods: [],
    masters: MembershipView(
      members: masters.map { .init(id: 0, name: $0.name) },
      settings: ClusterSettings(name: "c", masters: masters)))
}

@Suite struct DrainPlanTests {
  @Test(arguments: 1...5)
  func `the quorum can spare one of three or more masters`(count: Int) {
    #expect(healthyPlan(masters: count).objections.isEmpty == (count >= 3))
  }

  @Test func `a master that is down or drained does not count`() {
    var plans = Array(repeating: healthyPlan(masters: 3), count: 3)

    plans[0].masters?.members[1].downFor = .zero
    plans[1].nodes[1] = node("m2", spec: ["unschedulable": true])
    plans[2].masters?.drained = ["m2"]

    for plan in plans {
      #expect(plan.successors.map(\.name) == ["m3"])
      #expect(plan.quorumObjection?.hasSuffix("(down or drained: m2)") == true)
    }
  }

  @Test func `daemons, static and finished pods stay, and a pod without a controller is an objection`() {
    var plan = healthyPlan(masters: 3)

    plan.pods = [
      pod("web", of: "ReplicaSet"), pod("bare", of: nil), pod("daemon", of: "DaemonSet"),
      pod("done", of: nil) { $0.set("status", "phase", to: "Succeeded") },
      pod("static", of: "Node") { $0.set("metadata", "annotations", JSONValue.mirrorAnnotation, to: "1") },
    ]

    #expect(plan.podsToEvict.map(\.name) == ["web", "bare"])
    #expect(plan.objections == ["pod a/bare has no controller, so nothing replaces it"])
  }

  @Test func `a pod needs another node that is not cordoned, and whose taints it tolerates`() {
    let tainted = node("m1", spec: ["taints": [["key": "k", "effect": "NoSchedule"]]])
    let tolerant = pod("tolerant", of: "Job") { $0.set("spec", "tolerations", to: [["operator": "Exists"]]) }

    let plan = DrainPlan(
      name: "n1", nodes: [node("n1"), node("n2", spec: ["unschedulable": true]), tainted],
      pods: [pod("web", of: "ReplicaSet"), tolerant])

    #expect(plan.objections == ["no other node takes pod a/web"])
  }

  @Test(arguments: [("0.3.0 (commit a)", true), ("0.4.0", false), ("0.30.0", false)])
  func `only a master needs a release that knows drains`(version: String, isOutdated: Bool) {
    var plan = healthyPlan(masters: 3)

    plan.nodes[0].metadata.annotations["tern.dev/running-version"] = version

    #expect(plan.isOutdatedMaster == isOutdated)
    plan.masters = nil
    #expect(!plan.isOutdatedMaster)
  }
}
