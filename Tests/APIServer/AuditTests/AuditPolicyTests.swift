import Audit
import ComponentConfig
import KubeAccess
import KubeObject
import Testing

@Suite("An audit policy")
struct AuditPolicyTests {
  private func policy(_ text: some StringProtocol) throws -> AuditPolicy {
    try AuditPolicy(YAML.parse(Array("{apiVersion: audit.k8s.io/v1, kind: Policy, \(text)}".utf8)))
  }

  @Test("A rule matches when all its lists do")
  func matching() throws {
    let user = UserInfo(name: "bob", groups: ["a", "b"])
    let requests: [RequestAttributes] = [
      .init(user: user, verb: "get", resource: "pods", namespace: "ns", name: "p"),
      .init(user: user, verb: "get", resource: "pods", subresource: "log", namespace: "ns", name: "q"),
      .init(user: user, verb: "list", group: "apps", resource: "deployments"),
      .init(user: user, verb: "get", isResource: false, path: "/readyz/etcd"),
    ]
    // Which of the four requests the rule matches.
    let cases = """
      1111 users: [bob], userGroups: [b, c]
      0000 users: [bob], userGroups: [c]
      0010 verbs: [list]
      0010 namespaces: [""]
      1100 resources: [{group: ""}]
      1000 resources: [{resources: [pods]}]
      1100 resources: [{resources: ["pods/*"]}]
      0100 resources: [{resources: ["*/log"]}]
      0100 resources: [{group: "*", resources: ["*"], resourceNames: [q]}]
      0001 nonResourceURLs: ["/readyz*"]
      0000 nonResourceURLs: [/readyz]
      """
    for line in cases.split(separator: "\n") {
      let policy = try policy("rules: [{level: Metadata, \(line.dropFirst(5))}]")
      #expect(
        requests.map { policy.verdict(for: $0) == nil ? "0" : "1" }.joined() == line.prefix(4), "\(line)")
    }
  }

  @Test("A mistake is refused with its path")
  func refusals() {
    let cases = """
      rules: rules: []
      rules[0].level: rules: [{level: All}]
      rules[0].user: rules: [{level: None, user: [a]}]
      omitStages[0]: omitStages: [Never], rules: [{level: None}]
      rules[0].nonResourceURLs: rules: [{level: None, nonResourceURLs: ["/a*b"]}]
      rules[0].nonResourceURLs: rules: [{level: None, nonResourceURLs: [/a], namespaces: [ns]}]
      rules[0].resources[0].group: rules: [{level: None, resources: [{group: apps/v1}]}]
      rules[0].resources[0].resourceNames: rules: [{level: None, resources: [{resourceNames: [a]}]}]
      """
    for line in cases.split(separator: "\n") {
      let parts = line.split(separator: " ", maxSplits: 1)
      let error = #expect(throws: ConfigurationFieldError.self) { try policy(parts[1]) }
      #expect(error?.description.hasPrefix(parts[0]) == true, "\(line)")
    }
  }
}
