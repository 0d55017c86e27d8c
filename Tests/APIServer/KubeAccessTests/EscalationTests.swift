import KubeObject
import KubeSchema
import Testing

@testable import KubeAccess

@Suite("Nobody gives away what they don't have")
struct EscalationTests {
  private let authorizer = ClusterAuthorizer()
  private let world = World()
  private let pods: JSONValue = [
    "verbs": ["get", "list"], "apiGroups": [""], "resources": ["pods", "pods/log"],
  ]

  init() { grant(pods) }

  private func grant(_ rules: JSONValue...) {
    authorizer.put("clusterroles", Policy.role("own", rules))
    authorizer.put(
      "clusterrolebindings", Policy.binding("b", "ClusterRole/own", ["kind": "User", "name": "ann"]))
  }

  private func refused(_ verb: String, _ resource: String, _ object: JSONValue, old: JSONValue? = nil) async
    -> String
  {
    let check = EscalationCheck(authorizer: authorizer, reader: world)
    let write = request("\(verb) \(Policy.group):\(resource) \(object.namespace)/")
    return await refusal { () async throws(APIStatus) in try await check.check(object, old: old, write) }
  }

  @Test("a role may hold what its writer holds, and no more")
  func roles() async {
    let within = Policy.role("r", in: "dev", [["verbs": ["get"], "apiGroups": [""], "resources": ["pods"]]])
    #expect(await refused("create", "roles", within) == "")
    let more = Policy.role(
      "r", in: "dev",
      [["verbs": ["get", "delete", "patch"], "apiGroups": [""], "resources": ["pods", "secrets"]]])
    #expect(
      await refused("create", "roles", more)
        == "403: roles.rbac.authorization.k8s.io \"r\" is forbidden: user \"ann\" (groups=[]) is attempting "
        + "to grant RBAC permissions not currently held:\n{APIGroups:[\"\"], Resources:[\"pods\"], "
        + "Verbs:[\"delete\" "
        + "\"patch\"]}\n{APIGroups:[\"\"], Resources:[\"secrets\"], Verbs:[\"get\" \"delete\" \"patch\"]}")
    grant(pods, ["verbs": ["escalate"], "apiGroups": [.string(Policy.group)], "resources": ["roles"]])
    #expect(await refused("create", "roles", more) == "")
  }

  @Test("what only the garbage collector changes is let through")
  func collection() async {
    let old = Policy.role("r", in: "dev", [["verbs": ["*"], "apiGroups": ["*"], "resources": ["*"]]])
    var new = old
    new.set("metadata", "finalizers", to: ["x"])
    #expect(await refused("update", "roles", new, old: old) == "")
    new.set("metadata", "labels", to: ["a": "b"])
    #expect(await refused("update", "roles", new, old: old) != "")
  }

  @Test("a role that gathers others needs a cluster's administrator")
  func aggregation() async {
    var role = Policy.role("r", [])
    role["aggregationRule"] = ["clusterRoleSelectors": [["matchLabels": ["a": "b"]]]]
    #expect(
      await refused("create", "clusterroles", role)
        == "403: clusterroles.rbac.authorization.k8s.io \"r\" is forbidden: must have cluster-admin "
        + "privileges to use the aggregationRule")
  }

  @Test func `whoever holds too much to be checked is not taken for an administrator`() async {
    var rule = pods
    rule["resourceNames"] = .strings((0..<20_000).map { "x\($0)" })
    grant(rule)
    for number in 0..<100 {
      authorizer.put(
        "clusterrolebindings",
        Policy.binding("b\(number)", "ClusterRole/own", ["kind": "User", "name": "ann"]))
    }
    var gathering = Policy.role("r", [])
    gathering["aggregationRule"] = ["clusterRoleSelectors": [["matchLabels": ["a": "b"]]]]

    let ofRules = await refused("create", "clusterroles", Policy.role("r", [pods]))
    let ofAggregation = await refused("create", "clusterroles", gathering)

    #expect(ofRules.hasSuffix("too many permissions to check for escalation"))
    #expect(ofAggregation.hasSuffix("privileges to use the aggregationRule"))
  }

  @Test("a binding needs the rules of its role, or the verb bind")
  func bindings() async {
    let role = GroupResource(group: Policy.group, resource: "clusterroles")
    world.put(role, Policy.role("admin", [["verbs": ["*"], "apiGroups": ["*"], "resources": ["*"]]]))
    world.put(role, Policy.role("reader", [pods]))
    func bind(_ role: String) async -> String {
      let binding = Policy.binding("x", in: "dev", "ClusterRole/" + role, ["kind": "User", "name": "bob"])
      return await refused("create", "rolebindings", binding)
    }
    #expect(await bind("reader") == "")
    #expect(await bind("none") == "404: clusterroles.rbac.authorization.k8s.io \"none\" not found")
    #expect(await bind("admin").hasSuffix("held:\n{APIGroups:[\"*\"], Resources:[\"*\"], Verbs:[\"*\"]}"))
    grant([
      "verbs": ["bind"], "apiGroups": [.string(Policy.group)], "resources": ["clusterroles"],
      "resourceNames": ["admin"],
    ])
    #expect(await bind("admin") == "")
  }

  @Test("a short rule that means a billion permissions is refused at once")
  func huge() {
    let many = JSONValue.strings((0..<1000).map { "x\($0)" })
    let wanted = PolicyRule(["verbs": many, "apiGroups": many, "resources": many])
    let names = JSONValue.strings((0..<20_000).map { "x\($0)" })
    let held = PolicyRule(["verbs": many, "apiGroups": ["*"], "resources": ["*"], "resourceNames": names])
    #expect(RuleCoverage(held: [held], wanted: [wanted]).isCut)
    #expect(RuleCoverage(held: [wanted], wanted: [wanted]).missing.isEmpty)
    let verbless = PolicyRule(["apiGroups": names, "resources": names, "resourceNames": names])
    #expect(RuleCoverage(held: [], wanted: [verbless]).missing.isEmpty)
  }

  @Test(arguments: ["apiGroups", "resources", "resourceNames"])
  func `thousands of rules that are held one by one can be granted as one`(field: String) {
    func rule(_ words: [String]) -> PolicyRule {
      var json: JSONValue = ["verbs": ["get", "update", "delete"], "apiGroups": ["g"], "resources": ["r"]]
      json[field] = .strings(words)
      return PolicyRule(json)
    }
    let words = (0..<3000).map { "x\($0)" }

    let coverage = RuleCoverage(held: words.map { rule([$0]) }, wanted: [rule(words + ["other"])])

    #expect(!coverage.isCut && coverage.missing == [rule(["other"])])
  }
}
