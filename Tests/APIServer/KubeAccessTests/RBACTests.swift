import KubeObject
import KubeSchema
import Testing

@testable import CoreControllers
@testable import KubeAccess

/// Roles and bindings as users write them.
enum Policy {
  static let group = "rbac.authorization.k8s.io"

  static func resource(_ name: String) -> GroupResource { GroupResource(group: group, resource: name) }

  static func role(_ name: String, in namespace: String = "", _ rules: [JSONValue]) -> JSONValue {
    ["metadata": metadata(name, namespace), "rules": .array(rules)]
  }

  /// - role: `Role/name` or `ClusterRole/name`.
  static func binding(_ name: String, in namespace: String = "", _ role: String, _ subject: JSONValue)
    -> JSONValue
  {
    let parts = role.split(separator: "/").map(String.init)
    return [
      "metadata": metadata(name, namespace), "subjects": [subject],
      "roleRef": ["apiGroup": .string(group), "kind": .string(parts[0]), "name": .string(parts[1])],
    ]
  }

  private static func metadata(_ name: String, _ namespace: String) -> JSONValue {
    namespace.isEmpty ? ["name": .string(name)] : ["name": .string(name), "namespace": .string(namespace)]
  }
}

extension ClusterAuthorizer {
  func put(_ resource: String, _ object: JSONValue) {
    apply(Policy.resource(resource), namespace: object.namespace, name: object.name, object: object)
  }

  /// With the bootstrap policy, its gathering roles filled.
  static func started() -> ClusterAuthorizer {
    let authorizer = ClusterAuthorizer()
    var objects = BootstrapPolicy.objects
    for _ in 0..<3 {
      let roles = objects.filter { $0.resource.resource == "clusterroles" }.map(\.object)
      for at in objects.indices {
        if let rules = AggregatedRules.rules(of: objects[at].object, among: roles) {
          objects[at].object["rules"] = .array(rules)
        }
      }
    }
    for (resource, object) in objects {
      authorizer.apply(resource, namespace: object.namespace, name: object.name, object: object)
    }
    return authorizer
  }

  func allows(_ attributes: RequestAttributes) -> Bool {
    if case .allow = decide(attributes) { return true }
    return false
  }
}

/// `get pods/log dev/web`, `list apps:deployments dev/`, `get /version`: what a request asks for, in short.
func request(_ text: String, by user: UserInfo = UserInfo(name: "ann")) -> RequestAttributes {
  let words = text.split(separator: " ").map(String.init)
  if words[1].hasPrefix("/") {
    return RequestAttributes(user: user, verb: words[0], isResource: false, path: words[1])
  }
  let kind = words[1].split(separator: ":").map(String.init)
  let resource = (kind.last ?? "").split(separator: "/", maxSplits: 1).map(String.init)
  let place = (words.count > 2 ? words[2] : "/").split(separator: "/", omittingEmptySubsequences: false)
  return RequestAttributes(
    user: user, verb: words[0], group: kind.count > 1 ? kind[0] : "", version: "v1", resource: resource[0],
    subresource: resource.count > 1 ? resource[1] : "", namespace: String(place[0]), name: String(place[1]))
}

@Suite("Roles and bindings")
struct RBACTests {
  @Test(
    "a rule allows what it names",
    arguments: [
      (#"{"verbs":["get"],"apiGroups":[""],"resources":["pods"]}"#, "get pods dev/a", true),
      (#"{"verbs":["get"],"apiGroups":[""],"resources":["pods"]}"#, "list pods dev/", false),
      (#"{"verbs":["get"],"apiGroups":[""],"resources":["pods"]}"#, "get apps:pods dev/a", false),
      (#"{"verbs":["get"],"apiGroups":[""],"resources":["pods"]}"#, "get pods/log dev/a", false),
      (#"{"verbs":["get"],"apiGroups":[""],"resources":["pods/log"]}"#, "get pods/log dev/a", true),
      (#"{"verbs":["*"],"apiGroups":["*"],"resources":["*"]}"#, "update apps:deployments/scale dev/a", true),
      (
        #"{"verbs":["*"],"apiGroups":["*"],"resources":["*/scale"]}"#, "update apps:deployments/scale dev/a",
        true
      ),
      (#"{"verbs":["*"],"apiGroups":["*"],"resources":["*/scale"]}"#, "update apps:deployments dev/a", false),
      (
        #"{"verbs":["get"],"apiGroups":[""],"resources":["pods"],"resourceNames":["a"]}"#, "get pods dev/a",
        true
      ),
      (
        #"{"verbs":["get"],"apiGroups":[""],"resources":["pods"],"resourceNames":["a"]}"#, "get pods dev/b",
        false
      ),
      (
        #"{"verbs":["list"],"apiGroups":[""],"resources":["pods"],"resourceNames":["a"]}"#, "list pods dev/",
        false
      ),
      (#"{"verbs":["get"],"nonResourceURLs":["/logs/*"]}"#, "get /logs/a", true),
      (#"{"verbs":["get"],"nonResourceURLs":["/logs/*"]}"#, "get /logs", false),
      (#"{"verbs":["get"],"nonResourceURLs":["/logs"]}"#, "get /logs/a", false),
      (#"{"verbs":["*"],"nonResourceURLs":["*"]}"#, "post /x", true),
      (#"{"verbs":["*"],"apiGroups":["*"],"resources":["*"]}"#, "get /x", false),
    ])
  func rules(_ rule: String, _ asked: String, _ isAllowed: Bool) throws {
    let rule = PolicyRule(try JSONValue.parse(Array(rule.utf8)))
    #expect(RuleSet([rule]).allows(RuleQuestion(request(asked))) == isAllowed)
  }

  @Test("a binding gives in its namespace what its role allows, to a user, a group or a service account")
  func bindings() {
    let authorizer = ClusterAuthorizer()
    let read: JSONValue = ["verbs": ["get"], "apiGroups": [""], "resources": ["pods"]]
    authorizer.put(
      "rolebindings", Policy.binding("b", in: "dev", "ClusterRole/read", ["kind": "Group", "name": "g"]))
    let member = request("get pods dev/a", by: UserInfo(name: "ann", groups: ["g"]))
    #expect(
      authorizer.decide(member)
        == .noOpinion("RBAC: clusterrole.rbac.authorization.k8s.io \"read\" not found"))

    authorizer.put("clusterroles", Policy.role("read", [read]))
    #expect(
      authorizer.decide(member)
        == .allow("RBAC: allowed by RoleBinding \"b/dev\" of ClusterRole \"read\" to Group \"g\""))
    #expect(!authorizer.allows(request("get pods prod/a", by: member.user)))
    #expect(!authorizer.allows(request("get pods dev/a")))

    authorizer.put(
      "rolebindings",
      Policy.binding("b", in: "dev", "Role/read", ["kind": "ServiceAccount", "name": "build"]))
    authorizer.put("roles", Policy.role("read", in: "dev", [read]))
    #expect(!authorizer.allows(member))
    let build = request("get pods dev/a", by: UserInfo(name: "system:serviceaccount:dev:build"))
    #expect(
      authorizer.decide(build)
        == .allow("RBAC: allowed by RoleBinding \"b/dev\" of Role \"read\" to ServiceAccount \"build/dev\""))

    authorizer.apply(Policy.resource("rolebindings"), namespace: "dev", name: "b", object: nil)
    #expect(authorizer.decide(build) == .noOpinion(""))
  }

  @Test(
    "the policy that every cluster starts with lets in who it should",
    arguments: [
      ("get /healthz", .anonymous, true), ("get /version", .anonymous, true), ("get /api", .anonymous, false),
      ("get /apis/apps", UserInfo(name: "ann", groups: ["system:authenticated"]), true),
      (
        "create authorization.k8s.io:selfsubjectaccessreviews",
        UserInfo(name: "ann", groups: ["system:authenticated"]), true
      ),
      ("delete nodes /n", UserInfo(name: "root", groups: ["system:masters"]), true),
      ("bind pods dev/a", UserInfo(name: "system:kube-scheduler"), false),
      ("create pods/binding dev/a", UserInfo(name: "system:kube-scheduler"), true),
      (
        "update apps:deployments/status dev/a",
        UserInfo(name: "system:serviceaccount:kube-system:deployment-controller"), true
      ),
    ] as [(String, UserInfo, Bool)])
  func bootstrap(_ asked: String, _ user: UserInfo, _ isAllowed: Bool) {
    #expect(ClusterAuthorizer.started().allows(request(asked, by: user)) == isAllowed)
  }

  @Test(
    "a refusal is worded as users know it",
    arguments: [
      (
        "list pods dev/",
        "pods is forbidden: User \"ann\" cannot list resource \"pods\" in API group \"\" in the namespace "
          + "\"dev\": why"
      ),
      (
        "get apps:deployments/scale /web",
        "deployments.apps \"web\" is forbidden: User \"ann\" cannot get resource \"deployments/scale\" in "
          + "API "
          + "group \"apps\" at the cluster scope: why"
      ),
      ("get /a<b", "forbidden: User \"ann\" cannot get path \"/a&lt;b\": why"),
    ])
  func words(_ asked: String, _ message: String) {
    let status = APIStatus.forbidden(request(asked), reason: "why")
    #expect(status.message == message)
    #expect(status.code == 403)
  }
}
