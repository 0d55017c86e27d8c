import KubeObject
import KubeTypes
import MachineState
import Testing

@testable import MachineService

@Suite struct MasterNodeRulesTests {
  private let key = MachinePlan.controlPlaneKey
  private let other: JSONValue = ["key": "gpu", "effect": "NoExecute"]
  private var own: JSONValue { ["key": .string(key), "effect": "NoSchedule"] }

  private func node(_ name: String, _ taints: [JSONValue], isLabelled: Bool = true) -> Node {
    var json: JSONValue = [
      "metadata": ["name": .string(name), "resourceVersion": "7"], "spec": ["taints": .array(taints)],
    ]
    if isLabelled { json.set("metadata", "labels", key, to: "") }
    return Node(json)
  }

  @Test(arguments: [
    (ClusterSettings.PodsOnMasters.auto, false, false), (.auto, true, true), (.always, true, false),
    (.never, false, true),
  ])
  func `the taint follows the setting, and other taints stay`(
    pods: ClusterSettings.PodsOnMasters, hasWorker: Bool, isTainted: Bool
  ) {
    let (right, wrong) = isTainted ? ([other, own], [other]) : ([other], [other, own])

    let patch = MasterNodeRules.patch(for: node("m1", wrong), pods: pods, hasWorker: hasWorker)

    #expect(patch?.array(at: "spec", "taints") == right)
    #expect(patch?.string(at: "metadata", "resourceVersion") == "7")
    #expect(MasterNodeRules.patch(for: node("m1", right), pods: pods, hasWorker: hasWorker) == nil)
  }

  @Test func `a Node without the label gets it`() {
    let patch = MasterNodeRules.patch(for: node("m1", [], isLabelled: false), pods: .always, hasWorker: false)

    #expect(patch?["metadata"]?["labels"]?[key] == "")
  }

  @Test func `a master that is joining is no worker`() {
    let settings = ClusterSettings(masters: 2)
    let joining = [node("m2", []), node("m3", [own])]

    #expect(MasterNodeRules.firstWorker(among: joining, settings) == nil)
    #expect(MasterNodeRules.firstWorker(among: joining + [node("n1", [other])], settings) == "n1")
  }
}
