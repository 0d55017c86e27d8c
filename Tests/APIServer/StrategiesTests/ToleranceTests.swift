import KubeObject
import KubeSchema
import Strategies
import Testing
import ValidationCore

@Suite("Objects stored under laxer rules")
struct ToleranceTests {
  @Test("given a spec that is invalid by now, then its finalizer can go, but a changed spec is checked")
  func finalizer() {
    let kind = GroupVersionKind(group: "coordination.k8s.io", version: "v1", kind: "Lease")
    let context = StrategyContext(now: Timestamp(seconds: 0), kind: kind, subresource: "")
    let old: JSONValue = [
      "metadata": ["name": "a", "resourceVersion": "1", "finalizers": ["a.io/b"]],
      "spec": ["leaseDurationSeconds": -1],
    ]
    var new = old
    new.remove("metadata", "finalizers")
    #expect(Validation.update(new, old, context).isEmpty)
    new.set("spec", "leaseDurationSeconds", to: -2)
    #expect(!Validation.update(new, old, context).isEmpty)
  }

  /// Release 0.2.0 accepted the header's name, the disk without a target, and the overlapping claims.
  private static func podSpec(restartPolicy: String = "Always", image: String = "i") -> String {
    """
    restartPolicy: \(restartPolicy), resourceClaims: [{name: r, resourceClaimName: r}],
    volumes: [{name: v, fc: {}}], containers: [{name: c, image: \(image),
    resources: {claims: [{name: r}, {name: r, request: a}]},
    livenessProbe: {httpGet: {port: 80, httpHeaders: [{name: X_Probe, value: a}]}}}]
    """
  }

  @Test(arguments: [
    ("metadata: {finalizers: null}", ""), ("status: {phase: Running}", "status"),
    ("spec: {\(podSpec(image: "other"))}", ""), ("spec: {tolerations: [{operator: Exists}]}", ""),
    ("spec: {activeDeadlineSeconds: 5}", ""), ("spec: {schedulingGates: null}", ""),
    ("spec: {ephemeralContainers: [{name: d, image: i}]}", "ephemeralcontainers"),
  ])
  func `a pod of an earlier release takes every update`(patch: String, subresource: String) throws {
    let pods = WriteFixture("Pod")
    let stored = "metadata: {finalizers: [a.io/b]}, spec: {schedulingGates: [{name: g}], \(Self.podSpec())}"

    #expect(Set(try pods.create(stored).causes.map { $0.split(separator: " ")[1] }).count == 3)
    #expect(try pods.update(stored, patch, subresource: subresource).causes == [])
  }

  @Test(arguments: [
    ("", "ReplicationController", "replicas: 3"), ("apps", "ReplicaSet", "replicas: 3"),
    ("apps", "Deployment", "replicas: 3"), ("apps", "StatefulSet", "replicas: 3"),
    ("apps", "DaemonSet", "minReadySeconds: 3"), ("batch", "Job", "parallelism: 3"),
    ("batch", "CronJob", "suspend: true"),
  ])
  func `a workload of an earlier release can be scaled and finalized, and gets its status`(
    group: String, kind: String, change: String
  ) throws {
    let pod = Self.podSpec(restartPolicy: group == "batch" ? "Never" : "Always")
    let template = "template: {metadata: {labels: {a: b}}, spec: {\(pod)}}"
    let spec =
      switch kind {
      case "ReplicationController": "selector: {a: b}, \(template)"
      case "Job": "manualSelector: true, selector: {matchLabels: {a: b}}, \(template)"
      case "CronJob": "schedule: '@daily', jobTemplate: {spec: {\(template)}}"
      default: "selector: {matchLabels: {a: b}}, \(template)"
      }
    let (workloads, stored) = (
      WriteFixture(kind, group: group), "metadata: {finalizers: [a.io/b]}, spec: {\(spec)}"
    )

    #expect(try !workloads.create(stored).errors.isEmpty)
    #expect(try workloads.update(stored, "spec: {\(change)}").causes == [])
    #expect(try workloads.update(stored, "metadata: {finalizers: null}").causes == [])
    #expect(try workloads.update(stored, "metadata: {labels: {c: d}}", subresource: "status").causes == [])
  }

  @Test func `a changed part may not keep its error, and no other part may repeat it`() throws {
    func template(_ volumes: String) -> String {
      "template: {spec: {containers: [{name: c, image: i}], volumes: [\(volumes)]}}"
    }
    let (templates, stored) = (WriteFixture("PodTemplate"), template("{name: v, fc: {}}"))

    #expect(
      try templates.update(stored, template("{name: v, fc: {readOnly: true}}")).causes
        == ["template.spec.volumes[0].fc.targetWWNs Required"])
    #expect(
      try templates.update(stored, template("{name: v, fc: {}}, {name: w, fc: {}}")).causes
        == ["template.spec.volumes[1].fc.targetWWNs Required"])
  }

  @Test(arguments: [
    ("metadata: {finalizers: null}", ""),
    ("status: {conditions: [{type: Denied, status: 'True'}]}", "approval"),
    ("status: {conditions: [{type: Failed, status: 'True'}]}", "status"),
  ])
  func `a signing request with contents that do not parse can be settled`(patch: String, subresource: String)
    throws
  {
    let requests = WriteFixture("CertificateSigningRequest", group: "certificates.k8s.io")
    let stored = """
      metadata: {finalizers: [a.io/b]}, spec: {request: YQ==, signerName: a.io/b, usages: [any]},
      status: {certificate: YQ==}
      """

    #expect(try requests.update(stored, patch, subresource: subresource).causes == [])
  }
}
