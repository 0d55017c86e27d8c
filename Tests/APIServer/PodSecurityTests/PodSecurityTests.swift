import Admission
import Catalog
import ComponentConfig
import KubeAccess
import KubeObject
import KubeSchema
import Testing

@testable import PodSecurity

private func parsed(_ yaml: String) throws -> JSONValue { try YAML.parse(Array(yaml.utf8)) }

private func configuration(_ yaml: String) throws -> PodSecurityConfiguration {
  let head = "apiVersion: pod-security.admission.config.k8s.io/v1\nkind: PodSecurityConfiguration\n"
  return try PodSecurityConfiguration(parsed(head + yaml))
}

/// A cluster whose namespaces all have these labels.
private struct Namespaces: ObjectReader {
  let labels: JSONValue

  func object(_: GroupResource, namespace: String, name: String, isNewest: Bool) -> JSONValue? {
    ["metadata": ["labels": labels]]
  }

  func objects(_: GroupResource, namespace: String) -> [JSONValue] { [] }
}

/// The integration tests compare the checks with a real kube-apiserver 1.34. These have what that cannot show.
struct PodSecurityTests {
  private static let inUserNamespace = """
    spec:
      hostUsers: false
      securityContext: {runAsUser: 0, seccompProfile: {type: RuntimeDefault}}
      containers:
      - securityContext: {procMount: Unmasked, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
    """

  @Test func aUserNamespaceRelaxesTheStandardsFromRelease35() throws {
    let pod = PodUnderReview(try parsed(Self.inUserNamespace))
    func reasons(_ level: SecurityProfile.Level, _ minor: Int) -> String {
      SecurityProfile(level: level, version: .init(minor: minor)).violations(of: pod).reasons
    }

    let found: [String] = [
      reasons(.baseline, 34), reasons(.baseline, 35), reasons(.restricted, 34), reasons(.restricted, 99),
    ]

    #expect(found == ["procMount", "", "procMount, runAsNonRoot != true, runAsUser=0", "procMount"])
  }

  @Test(arguments: ["", "1.5", "v2.5", "v1.", "v1.05", "v1.+5", "v1.-5", "v1.99999999999999999999"])
  func refusesMalformedVersions(text: String) { #expect(SecurityProfile.Version(text) == nil) }

  private static let invalidConfigurations: [(String, String)] = [
    ("defaults: {enforce: strict}", "PodSecurity.defaults.enforce: must be one of"),
    ("defaults: {warn-version: '1.30'}", "PodSecurity.defaults.warn-version: must be"),
    ("exemptions: {users: [a]}", "PodSecurity.exemptions.users: unknown field"),
    ("exemptions: {namespaces: [a, a]}", "PodSecurity.exemptions.namespaces[1]: is listed twice"),
    ("exemptions: {usernames: ['']}", "PodSecurity.exemptions.usernames[0]: must not be empty"),
  ]

  @Test(arguments: invalidConfigurations) func refusesInvalidConfigurations(yaml: String, message: String) {
    let error = #expect(throws: ConfigurationFieldError.self) { try configuration(yaml) }
    #expect(error?.description.hasPrefix(message) == true)
  }

  /// The namespace, the user and the runtime class of a pod with `hostPID`; the namespace's labels; and the outcome
  /// with the audit annotations.
  private static let requests: [(String, String, String)] = [
    ("shop ann runc", "{}", "refused enforce-policy=baseline:latest"),
    ("system ann runc", "{}", "admitted exempt=namespace"),
    ("shop root runc", "{}", "admitted exempt=user"),
    ("shop ann kata", "{}", "admitted exempt=runtimeClass"),
    (
      "shop ann runc",
      "{pod-security.kubernetes.io/enforce: privileged, pod-security.kubernetes.io/audit: baseline}",
      "admitted enforce-policy=privileged:latest audit-violations=would"
    ),
    (
      "shop ann runc", "{pod-security.kubernetes.io/enforce: typo}",
      "refused error=Failed enforce-policy=restricted:latest"
    ),
  ]

  @Test(arguments: requests) func appliesDefaultsAndExemptions(
    names: String, labels: String, expected: String
  ) async throws {
    let settings = try configuration(
      "defaults: {enforce: baseline}\nexemptions: {namespaces: [system], usernames: [root], runtimeClasses: [kata]}"
    )
    let plugin = PodSecurityAdmission(settings, reader: Namespaces(labels: try parsed(labels)))
    let parts: [String] = names.split(separator: " ").map { String($0) }
    let pods = try #require(
      Schema.shared.resource(GroupVersionResource(group: "", version: "v1", resource: "pods")))
    let request = AdmissionRequest(
      operation: .create, scope: ObjectScope(ServedResource(pods), namespace: parts[0], name: "a"),
      user: UserInfo(name: parts[1]), isDryRun: false, old: nil, isNamedByPath: false)
    let pod = try parsed("spec: {hostPID: true, runtimeClassName: \(parts[2])}")
    let notes = RequestNotes()

    let result: Void? = await RequestNotes.$current.withValue(notes) {
      try? await plugin.validate(pod, request)
    }

    var words: [String] = [result == nil ? "refused" : "admitted"]
    for note in notes.annotations {
      let (name, value) = (note.key.drop { $0 != "/" }.dropFirst(), note.value.prefix { $0 != " " })
      words.append("\(name)=\(value)")
    }
    #expect(words.joined(separator: " ") == expected)
  }

  @Test func theReplicasOfOneControllerDoNotHideOtherPods() throws {
    let replica = try parsed("metadata: {name: a, ownerReferences: [{controller: true, uid: u}]}")
    let pods =
      Array(repeating: replica, count: 3000) + [try parsed("{metadata: {name: z}, spec: {hostIPC: true}}")]

    let warnings = NamespaceWarnings.existingPods(pods, in: "shop", SecurityProfile(level: .baseline))

    #expect(warnings.first?.hasSuffix("the first 3000 of 3001 existing pods") == true)
    #expect(warnings.last == "z: host namespaces")
  }
}
