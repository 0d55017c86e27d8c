import KubeAccess
import KubeObject
import Testing

@testable import ExternalAccess

@Suite struct ReviewSpecTests {
  private let user = UserInfo(name: "jo", groups: ["g"])

  @Test(
    "a webhook gets no empty fields, and the groups under its version's name",
    arguments: [("v1", "groups"), ("v1beta1", "group")])
  func review(version: String, groupsField: String) {
    let spec = ReviewSpec(RequestAttributes(user: user, verb: "get", isResource: false, path: "/livez"))
    var expected: JSONValue = ["user": "jo", "nonResourceAttributes": ["path": "/livez", "verb": "get"]]
    expected[groupsField] = ["g"]

    #expect(spec.review(version: version)["spec"] == expected)
    #expect(spec.complete["uid"] == "")
  }

  @Test func `label requirements that a review cannot express are left out`() throws {
    let table = """
      b notin (y,x) | [{"key": "b", "operator": "NotIn", "values": ["x", "y"]}]
      b=x,!a | [{"key": "a", "operator": "DoesNotExist"}, {"key": "b", "operator": "In", "values": ["x"]}]
      a,b>1 | [{"key": "a", "operator": "Exists"}]
      a,( | null
      """
    for line in table.split(separator: "\n") {
      let parts = line.split(separator: " | ")
      let request = RequestAttributes(
        user: user, verb: "list", resource: "pods", labelSelector: String(parts[0]))
      let review = ReviewSpec(request).review(version: "v1")
      let sent = review.at("spec", "resourceAttributes", "labelSelector", "requirements") ?? .null
      #expect(try sent == JSONValue.parse(Array(parts[1].utf8)), "\(line)")
    }
  }
}
