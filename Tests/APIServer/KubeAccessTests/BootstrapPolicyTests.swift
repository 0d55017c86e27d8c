import Foundation
import KubeObject
import KubeSchema
import TestSupport
import Testing

@testable import CoreControllers
@testable import KubeAccess

/// Upstream's own listing of the policy. It lies beside the repository, where it is developed.
private enum Facts {
  static let folder = Checkout.shared("facts/kubernetes-1.36/rbac")

  static func objects() throws -> [JSONValue] {
    try [
      "cluster-roles", "cluster-role-bindings", "controller-roles", "controller-role-bindings",
      "namespace-roles", "namespace-role-bindings",
    ].flatMap { name in
      let bytes = [UInt8](try Data(contentsOf: URL(fileURLWithPath: "\(folder)/\(name).yaml")))
      return try YAML.parse(bytes)["items"]?.array ?? []
    }
  }
}

@Suite("The policy that every cluster starts with")
struct BootstrapPolicyTests {
  @Test(
    "it is upstream's, object by object",
    .enabled(if: Checkout.shouldTest(with: Facts.folder), "no reference data"))
  func facts() throws {
    var ours: [String: JSONValue] = [:]
    for object in BootstrapPolicy.objects.map(\.object) {
      ours["\(object.kind)/\(object.namespace)/\(object.name)"] = object
    }
    var foreign: [String] = []
    for var fact in try Facts.objects() {
      if fact["rules"]?.isNull == true { fact["rules"] = nil }
      guard let own = ours.removeValue(forKey: "\(fact.kind)/\(fact.namespace)/\(fact.name)") else {
        foreign.append(fact.name)
        continue
      }
      #expect(own == fact)
    }
    #expect(ours.isEmpty)
    // Facts that are derived from OpenShift's copy of Kubernetes have these two as well.
    let openShiftRoles = [
      "system:openshift:public-info-viewer", "system:controller:service-ca-cert-publisher",
    ]
    #expect(Set(foreign).isSubset(of: openShiftRoles))
  }

  @Test("admin, edit and view gather their rules, until nothing changes")
  func aggregation() throws {
    let authorizer = ClusterAuthorizer.started()
    authorizer.put(
      "rolebindings", Policy.binding("b", in: "dev", "ClusterRole/admin", ["kind": "User", "name": "ann"]))
    for asked in ["get pods/log dev/a", "delete secrets dev/a", "create \(Policy.group):roles dev/"] {
      #expect(authorizer.allows(request(asked)))
    }
    #expect(!authorizer.allows(request("update resourcequotas dev/a")))

    var view = Policy.role("view", [])
    view["aggregationRule"] = ["clusterRoleSelectors": [["matchLabels": ["to-view": "true"]]]]
    var more = Policy.role("more", [["verbs": ["get"], "apiGroups": ["x"], "resources": ["y"]]])
    more.set("metadata", "labels", to: ["to-view": "true"])
    let rules = try #require(AggregatedRules.rules(of: view, among: [view, more, Policy.role("z", [])]))
    #expect(rules == more["rules"]?.array)
    view["rules"] = .array(rules)
    #expect(AggregatedRules.rules(of: view, among: [view, more]) == rules)
  }

  @Test("a start adds what is missing, keeps what was added, and leaves alone what is marked so")
  func reconciliation() throws {
    func wanted(_ resource: String, _ name: String) throws -> JSONValue {
      try #require(
        BootstrapPolicy.objects.first { $0.resource.resource == resource && $0.object.name == name }?.object)
    }
    let discovery = try wanted("clusterroles", "system:discovery")
    #expect(PolicyReconciliation.reconcile(discovery, with: discovery) == .unchanged)
    var stored = discovery
    let own: JSONValue = ["verbs": ["get"], "nonResourceURLs": ["/api", "/own"]]
    stored["rules"] = [own]
    guard case .update(let merged) = PolicyReconciliation.reconcile(stored, with: discovery) else {
      Issue.record("nothing was added")
      return
    }
    #expect(merged["rules"]?[0] == own)
    #expect(merged["rules"]?.array?.contains(["verbs": ["get"], "nonResourceURLs": ["/version"]]) == true)
    #expect(PolicyReconciliation.reconcile(merged, with: discovery) == .unchanged)
    stored.set("metadata", "annotations", "rbac.authorization.kubernetes.io/autoupdate", to: "false")
    #expect(PolicyReconciliation.reconcile(stored, with: discovery) == .unchanged)

    let binding = try wanted("clusterrolebindings", "system:discovery")
    var changed = binding
    changed["subjects"] = [["kind": "User", "apiGroup": .string(Policy.group), "name": "ann"]]
    guard case .update(let bound) = PolicyReconciliation.reconcile(changed, with: binding) else {
      Issue.record("no subject was added")
      return
    }
    #expect(bound["subjects"]?.array?.count == 2)
    changed.set("roleRef", "name", to: "other")
    #expect(PolicyReconciliation.reconcile(changed, with: binding) == .recreate(binding))
  }
}
