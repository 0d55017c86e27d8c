import ControllerRuntime
import InMemoryCluster
import KubeObject
import KubeTypes
import Testing

@testable import CoreControllers

@Suite struct ClusterRoleControllerTests {
  private func role(_ name: String, _ labels: JSONValue, _ verbs: String...) -> JSONValue {
    [
      "metadata": ["name": .string(name), "labels": labels],
      "rules": .array(verbs.map { ["apiGroups": [""], "resources": ["pods"], "verbs": [.string($0)]] }),
    ]
  }

  @Test("given an aggregated role, then it has the rules of all that its selectors pick, each once, by name")
  func aggregation() {
    let label = "rbac.authorization.k8s.io/aggregate-to-edit"
    var edit = role("edit", [label: "true"], "old")
    edit["aggregationRule"] = ["clusterRoleSelectors": [["matchLabels": [label: "true"]]]]
    let others = [
      role("b", [label: "true"], "get", "list"), role("a", [label: "true"], "list"), role("c", [:], "no"),
    ]
    let rules = AggregatedRules.rules(of: edit, among: others + [edit])
    #expect(rules?.compactMap { $0["verbs"]?[0]?.string } == ["list", "get"])
    #expect(AggregatedRules.rules(of: others[0], among: others) == nil)
  }

  @Test func `an aggregated role gains and loses the rules of a role that it selects, and then rests`() throws
  {
    let cluster = try InMemoryCluster(controllers: [ClusterRoleController()])
    func hasWidgets() -> Bool {
      cluster.get(ClusterRole.self, "all")?.rules.map(\.resources) == [["widgets"]]
    }

    try cluster.apply(
      """
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRole
      metadata: {name: all}
      aggregationRule: {clusterRoleSelectors: [{matchLabels: {part: all}}]}
      ---
      apiVersion: rbac.authorization.k8s.io/v1
      kind: ClusterRole
      metadata: {name: widgets, labels: {part: all}}
      rules: [{apiGroups: [example.com], resources: [widgets], verbs: [get]}]
      """)
    try cluster.settle()
    #expect(hasWidgets())

    try cluster.delete(ClusterRole.self, "widgets")
    try cluster.settle()
    #expect(cluster.get(ClusterRole.self, "all")?.rules == [])

    cluster.takeWrites()
    cluster.process("controller-manager")?.restart()
    try cluster.settle()
    #expect(cluster.takeWrites() == [])
  }
}
