import KubeAccess
import KubeObject
import KubeSchema
import Testing

@testable import Admission

@Suite struct ClaimStatusAuthorizationTests {
  private static let account = "system:serviceaccount:team:driver"
  private let allocation: JSONValue = [
    "nodeSelector": [
      "nodeSelectorTerms": [["matchFields": [["key": "metadata.name", "operator": "In", "values": ["n1"]]]]]
    ]
  ]

  private func cluster(allowing verb: JSONValue, on subresource: String, names: JSONValue = []) -> Cluster {
    let cluster = Cluster()
    let rule: JSONValue = [
      "verbs": [verb], "apiGroups": ["resource.k8s.io"],
      "resources": [.string("resourceclaims/" + subresource)],
      "resourceNames": names,
    ]
    let binding: JSONValue = [
      "metadata": ["name": "a"], "roleRef": ["kind": "ClusterRole", "name": "a"],
      "subjects": [["kind": "User", "name": .string(Self.account)]],
    ]
    let group = "rbac.authorization.k8s.io"
    cluster.authorizer.apply(
      resource(group, "clusterroles"), namespace: "", name: "a",
      object: ["metadata": ["name": "a"], "rules": [rule]])
    cluster.authorizer.apply(
      resource(group, "clusterrolebindings"), namespace: "", name: "a", object: binding)
    return cluster
  }

  private func write(_ new: JSONValue, over old: JSONValue, from node: String = "n1", in cluster: Cluster)
    async -> String
  {
    func claim(_ status: JSONValue) -> JSONValue {
      ["metadata": ["name": "c", "namespace": "team"], "status": status]
    }
    return await cluster.refusal(
      claim(new), resource("resource.k8s.io", "resourceclaims"), old: claim(old), subresource: "status",
      by: UserInfo(name: Self.account, extra: [KnownExtra.nodeName: [node]]))
  }

  @Test func `allocation needs the binding permission`() async {
    let allocated: JSONValue = ["allocation": allocation]

    #expect(await write(allocated, over: [:], in: cluster(allowing: "update", on: "binding")) == "")
    #expect(await write(allocated, over: [:], in: Cluster()).contains(#"resource="resourceclaims/binding""#))
  }

  @Test(arguments: [
    ("associated-node:update", "d.io", "n1", true), ("associated-node:update", "d.io", "n2", false),
    ("arbitrary-node:update", "d.io", "n2", true), ("arbitrary-node:update", "e.io", "n1", false),
  ])
  func `a device's status needs the permission for its driver`(
    verb: String, driver: String, node: String, isAllowed: Bool
  ) async {
    let cluster = cluster(allowing: .string(verb), on: "driver", names: [.string(driver)])

    let refusal = await write(
      ["allocation": allocation, "devices": [["driver": "d.io"]]], over: ["allocation": allocation],
      from: node, in: cluster)

    #expect(isAllowed ? refusal.isEmpty : refusal.contains(#"resource="resourceclaims/driver""#))
  }

  @Test func `admin access is allocated only in a labelled namespace`() async {
    let granted: JSONValue = ["allocation": ["devices": ["results": [["adminAccess": true]]]]]

    let refusal = await write(granted, over: [:], in: cluster(allowing: "update", on: "binding"))

    #expect(
      refusal.contains(
        "admin access to devices requires the `resource.kubernetes.io/admin-access: true` label"))
  }
}
