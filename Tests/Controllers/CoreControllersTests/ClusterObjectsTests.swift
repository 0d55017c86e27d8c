import KubeObject
import Testing

@testable import CoreControllers

@Suite struct ClusterObjects {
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

  @Test(
    "given a namespace's root CA ConfigMap, then it is written when it is missing or another, only")
  func rootCertificate() {
    let publisher = RootCAPublisher(caBundle: "pem")
    guard let made = publisher.desired(nil) else {
      Issue.record("none made")
      return
    }
    #expect(made.name == "kube-root-ca.crt" && made.at("data", "ca.crt")?.string == "pem")
    #expect(publisher.desired(made) == nil)
    var changed = made
    changed.set("data", "more", to: "x")
    changed.set("metadata", "labels", to: ["a": "b"])
    #expect(publisher.desired(changed)?["data"] == ["ca.crt": "pem"])
    #expect(publisher.desired(changed)?.labels["a"] == "b")
    #expect(ServiceAccountController().desired(made) == nil)
  }
}
