import KubeObject
import KubeSchema
import Testing

@testable import KubeAccess

@Suite("Questions about access")
struct AccessReviewTests {
  private let authorizer = ClusterAuthorizer()
  private let ann = UserInfo(name: "ann", groups: ["system:authenticated"])

  init() {
    authorizer.put(
      "clusterroles",
      Policy.role(
        "r",
        [
          ["verbs": ["get"], "apiGroups": [""], "resources": ["pods"]],
          ["verbs": ["get"], "nonResourceURLs": ["/logs"]],
        ]))
    authorizer.put(
      "clusterrolebindings", Policy.binding("b", "ClusterRole/r", ["kind": "User", "name": "ann"]))
  }

  @Test("a review says whether, and by which binding")
  func access() async {
    let reviews = AccessReviews(authorizer: authorizer)
    let pods: JSONValue = ["verb": "get", "resource": "pods", "namespace": "dev"]
    let own = await reviews.access(
      ["kind": "SelfSubjectAccessReview", "spec": ["resourceAttributes": pods]], by: ann)
    let allowed: JSONValue = [
      "allowed": true,
      "reason": "RBAC: allowed by ClusterRoleBinding \"b\" of ClusterRole \"r\" to User \"ann\"",
    ]
    #expect(own["status"] == allowed)
    #expect(own["spec"]?["resourceAttributes"] == pods)
    let other = await reviews.access(
      ["kind": "SubjectAccessReview", "spec": ["user": "bob", "resourceAttributes": pods]], by: ann)
    #expect(other["status"] == ["allowed": false])
    let path = await reviews.access(
      [
        "kind": "SubjectAccessReview",
        "spec": ["user": "ann", "nonResourceAttributes": ["path": "/logs", "verb": "get"]],
      ], by: .anonymous)
    #expect(path["status"] == allowed)
  }

  @Test("all that a user may do is listed; of a node it can't be")
  func rules() throws {
    let reviews = AccessReviews(authorizer: authorizer)
    let review: JSONValue = ["apiVersion": "authorization.k8s.io/v1", "spec": ["namespace": "dev"]]
    #expect(
      try reviews.rules(review, of: ann)["status"] == [
        "resourceRules": [["verbs": ["get"], "apiGroups": [""], "resources": ["pods"]]],
        "nonResourceRules": [["verbs": ["get"], "nonResourceURLs": ["/logs"]]], "incomplete": false,
      ])
    let node = try reviews.rules(review, of: NodeAuthorizerTests.node)["status"]
    #expect(node?["incomplete"] == true)
    #expect(node?["evaluationError"] == "node authorizer does not support user rule resolution")
    #expect(throws: APIStatus.self) { try reviews.rules(["spec": [:]], of: ann) }
  }

  @Test("whoami tells the user as the server knows it")
  func identity() {
    var user = ann
    user.extra = ["k": ["v"]]
    let review = AccessReviews.identity(
      ["apiVersion": "authentication.k8s.io/v1"], of: user, now: Cluster.now)
    #expect(
      review["status"] == [
        "userInfo": ["username": "ann", "groups": ["system:authenticated"], "extra": ["k": ["v"]]]
      ])
  }
}
