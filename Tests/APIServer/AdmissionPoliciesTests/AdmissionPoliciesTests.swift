import Admission
import AdmissionPolicies
import Catalog
import KubeAccess
import KubeObject
import KubeSchema
import Testing

/// A cluster in which every kind has the two parameters `p` and `q`.
private struct Cluster: ObjectReader, ParameterSource {
  func object(_: GroupResource, namespace: String, name: String, isNewest: Bool) -> JSONValue? { [:] }
  func objects(_: GroupResource, namespace: String) -> [JSONValue] { [] }

  func resource(of kind: GroupVersionKind) -> ServedResource? {
    Schema.shared.resources.first { $0.kind == kind.kind }.map { ServedResource($0) }
  }

  func parameters(_: ObjectScope, _: LabelSelector) -> [JSONValue] {
    [["metadata": ["name": "p"]], ["metadata": ["name": "q"]]]
  }
}

/// The integration tests compare policies with a real kube-apiserver. These have what its responses cannot show.
struct AdmissionPoliciesTests {
  private static let everything =
    "matchConstraints: {resourceRules: [{apiGroups: ['*'], apiVersions: ['*'], resources: ['*'], operations: ['*']}]}\n"

  private let policies = AdmissionPolicies(
    .init(reader: Cluster(), parameters: Cluster(), authorizer: ClusterAuthorizer(), knowsAllKinds: { true }))

  private func put(_ resource: PolicyResource, _ spec: String) throws {
    policies.apply(resource, name: "a", ["spec": try YAML.parse(Array(spec.utf8))])
  }

  private func sync() { for resource in PolicyResource.allCases { policies.markSynced(resource) } }

  private func creation(_ kind: String) throws -> AdmissionRequest {
    let served = try #require(Cluster().resource(of: GroupVersionKind(apiVersion: "v1", kind: kind)))
    return AdmissionRequest(
      operation: .create, scope: ObjectScope(served, namespace: "shop", name: "o"),
      user: UserInfo(name: "ann"),
      isDryRun: false, old: nil, isNamedByPath: false)
  }

  @Test func isActiveUntilSyncedAndThenWhileAPolicyIsBound() throws {
    var states: [Bool] = [policies.isActive]
    try put(.validatingBindings, "policyName: a")
    sync()
    states.append(policies.isActive)
    try put(.validatingPolicies, Self.everything)
    states.append(policies.isActive)
    policies.apply(.validatingBindings, name: "a", nil)
    #expect(states + [policies.isActive] == [true, false, true, false])
  }

  @Test func noPolicyAppliesToPoliciesOrReviews() async throws {
    try put(.validatingPolicies, Self.everything + "validations: [{expression: 'false'}]")
    try put(.validatingBindings, "{policyName: a, validationActions: [Deny]}")
    sync()

    var admitted: [String] = []
    for kind in ["Pod", "TokenReview", "SubjectAccessReview", "ValidatingAdmissionPolicyBinding"] {
      let request = try creation(kind)
      if (try? await policies.validate([:], request)) != nil { admitted.append(kind) }
    }

    #expect(admitted == ["TokenReview", "SubjectAccessReview", "ValidatingAdmissionPolicyBinding"])
  }

  @Test func auditAnnotationsOfAllParametersAreJoined() async throws {
    let rules = """
      paramKind: {apiVersion: v1, kind: ConfigMap}
      validations: [{expression: 'true'}, {expression: 'false', message: bad}]
      auditAnnotations:
      - {key: name, valueExpression: string(params.metadata.name)}
      - {key: same, valueExpression: "'x'"}
      - {key: none, valueExpression: 'null'}
      """
    try put(.validatingPolicies, Self.everything + rules)
    try put(.validatingBindings, "{policyName: a, validationActions: [Audit], paramRef: {selector: {}}}")
    sync()
    let (notes, request) = (RequestNotes(), try creation("Pod"))

    try await RequestNotes.$current.withValue(notes) { try await policies.validate([:], request) }

    let failure =
      #"[{"message":"bad","policy":"a","binding":"a","expressionIndex":1,"validationActions":["Audit"]}]"#
    let expected: [String] = [
      "validation.policy.admission.k8s.io/validation_failure=" + failure, "a/name=p, q", "a/same=x",
    ]
    #expect(notes.annotations.map { "\($0.key)=\($0.value)" } == expected)
  }

  @Test func aMutationCannotMultiplyTheObjectWithoutLimit() async throws {
    let expression = "Object{spec: lists.range(100).map(i, object.text)}"
    let mutations =
      "mutations: [{patchType: ApplyConfiguration, applyConfiguration: {expression: '\(expression)'}}]"
    try put(.mutatingPolicies, Self.everything + mutations)
    try put(.mutatingBindings, "policyName: a")
    sync()
    var object: JSONValue = ["text": .string(String(repeating: "a", count: 100_000))]
    var reinvocation = Reinvocation()
    let request = try creation("Pod")

    let error = await #expect(throws: APIStatus.self) {
      try await policies.mutate(&object, request, &reinvocation)
    }

    #expect(error?.message.hasSuffix("larger than 3145728 bytes, or nested too deeply") == true)
  }
}
