import KubeObject
import KubeSchema
import Strategies
import Testing

@Suite struct UnusedFieldsTests {
  private static let stopping = "{containers: [{name: a}, {name: b, lifecycle: {stopSignal: SIGINT}}]}"

  private func object(_ spec: String) throws -> JSONValue { try YAML.parse(Array("{spec: \(spec)}".utf8)) }

  /// Returns what precedes the colon in each warning.
  private func warned(_ group: String, _ kind: String, _ spec: String, old: String? = nil) throws -> [String]
  {
    let fields = UnusedFields(GroupVersionKind(group: group, version: "v1", kind: kind))
    var stored: JSONValue?
    if let old { stored = try object(old) }
    let warnings = fields.warnings(try object(spec), stored)
    return warnings.map { warning in String(warning.prefix(while: { $0 != ":" })) }
  }

  @Test func `a field that does nothing is named by its path`() throws {
    let pod = try warned("", "Pod", Self.stopping)
    let slice = try warned("resource.k8s.io", "ResourceSlice", "{devices: [{attributes: {a: {ints: [1]}}}]}")

    #expect(pod == ["spec.containers[1].lifecycle.stopSignal"])
    #expect(slice == ["spec.devices[0].attributes[a].ints"])
  }

  @Test func `a kind that does nothing is warned of only when it is created`() throws {
    let created = try warned("coordination.k8s.io", "LeaseCandidate", "{leaseName: a}")
    let updated = try warned("coordination.k8s.io", "LeaseCandidate", "{leaseName: a}", old: "{leaseName: a}")

    #expect(created.count == 1)
    #expect(updated.isEmpty)
  }

  @Test func `an update is warned of only what it brings`() throws {
    let spec = "{template: {spec: \(Self.stopping)}}"

    let brought = try warned("apps", "Deployment", spec, old: "{}")
    let kept = try warned("apps", "Deployment", spec, old: spec)

    #expect(brought == ["spec.template.spec.containers[1].lifecycle.stopSignal"])
    #expect(kept.isEmpty)
  }

  @Test func `a value that asks for what happens anyway gets no warning`() throws {
    let driver = try warned("storage.k8s.io", "CSIDriver", "{seLinuxMount: false}")
    let pod = try warned("", "Pod", "{securityContext: {seLinuxChangePolicy: Recursive}}")
    let set = try warned("apps", "StatefulSet", "{updateStrategy: {rollingUpdate: {maxUnavailable: 1}}}")

    #expect(driver.isEmpty && pod.isEmpty && set.isEmpty)
  }
}
