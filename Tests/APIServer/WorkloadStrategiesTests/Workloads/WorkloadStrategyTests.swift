import KubeObject
import KubeSchema
import Testing
import ValidationCore

@testable import WorkloadStrategies

@Suite("Workloads")
struct WorkloadStrategyTests {
  private func trial(_ group: String, _ kind: String) throws -> StrategyFixture {
    try StrategyFixture(
      group, "v1", kind, in: AppsStrategies.table.merging(BatchStrategies.table) { first, _ in first })
  }

  private let template =
    #"{"metadata":{"labels":{"a":"b"}},"spec":{"containers":[{"name":"c","image":"i"}]}}"#
  private var spec: String { #"{"spec":{"selector":{"matchLabels":{"a":"b"}},"template":\#(template)}}"# }

  @Test(
    "a workload that says little is completed, and in order",
    arguments: ["Deployment", "ReplicaSet", "DaemonSet", "StatefulSet"])
  func complete(_ kind: String) throws {
    let trial = try trial("apps", kind)
    #expect(try trial.create(spec) == [])
    let object = try trial.defaulted(spec)
    #expect(object.at("spec", "template", "spec", "restartPolicy") == "Always")
    if kind == "Deployment" {
      #expect(object.at("spec", "strategy", "rollingUpdate", "maxSurge") == "25%")
      #expect(object.at("spec", "progressDeadlineSeconds") == 600)
    }
  }

  @Test(
    "the errors of a status name only fields that the kind has",
    arguments: [
      ("apps", "Deployment", "updatedReplicas"), ("apps", "StatefulSet", "updatedReplicas"),
      ("apps", "ReplicaSet", "fullyLabeledReplicas"), ("", "ReplicationController", "fullyLabeledReplicas"),
    ])
  func statusFields(group: String, kind: String, ownField: String) throws {
    let strategy = try #require(AppsStrategies.table[GroupKind(group: group, kind: kind)])
    let context = StrategyContext(
      now: Timestamp(seconds: 0), kind: GroupVersionKind(group: group, version: "v1", kind: kind),
      subresource: "status")
    var errors = FieldErrors()

    strategy.validateUpdate(["status": ["replicas": -1]], [:], &errors, context)

    var expected: [String] = ["replicas", "readyReplicas", "availableReplicas", ownField].map {
      "status.\($0)"
    }
    if kind == "StatefulSet" { expected.append("status.currentReplicas") }
    #expect(Set(errors.errors.map(\.path.description)) == Set(expected))
  }

  @Test("a selector must be there, select something, and fit the template; later it stays")
  func selectors() throws {
    let trial = try trial("apps", "Deployment")
    let missing = try trial.create(#"{"spec":{"template":\#(template)}}"#)
    #expect(missing.count == 2 && missing.contains("spec.selector: Required value"))
    #expect(missing.contains { $0.hasSuffix("`selector` does not match template `labels`") })
    #expect(
      try trial.create(spec.replacing(#""matchLabels":{"a":"b"}"#, with: "")) == [
        "spec.selector: Invalid value: {}: empty selector is invalid for deployment"
      ])
    #expect(
      try trial.create(spec.replacing(#"Labels":{"a":"b"}"#, with: #"Labels":{"a":"x"}"#)) == [
        #"spec.template.metadata.labels: Invalid value: {"a":"b"}: `selector` does not match template `labels`"#
      ])
    let other = spec.replacing(#""a":"b""#, with: #""a":"x""#)
    #expect(
      try trial.update(spec, to: other).1 == [
        #"spec.selector: Invalid value: {"matchLabels":{"a":"x"}}: field is immutable"#
      ])
  }

  @Test("what a Deployment does wrong is said in upstream's words")
  func deployment() throws {
    let trial = try trial("apps", "Deployment")
    let strategy = #""strategy":{"rollingUpdate":{"maxSurge":0,"maxUnavailable":0}},"selector""#
    #expect(
      try trial.create(spec.replacing(#""selector""#, with: strategy)) == [
        "spec.strategy.rollingUpdate.maxUnavailable: Invalid value: 0: may not be 0 when `maxSurge` is 0"
      ])
    let policy = spec.replacing(
      #""spec":{"containers""#, with: #""spec":{"restartPolicy":"Never","containers""#)
    #expect(
      try trial.create(policy) == [
        #"spec.template.spec.restartPolicy: Unsupported value: "Never": supported values: "Always""#
      ])
    let annotated = spec.replacing(
      #"{"spec":{"selector""#, with: #"{"metadata":{"annotations":{"x":"y"}},"spec":{"selector""#)
    #expect(try trial.update(spec, to: annotated).0.at("metadata", "generation") == 1)
  }

  @Test("a StatefulSet's claims stay as they are")
  func statefulSet() throws {
    let trial = try trial("apps", "StatefulSet")
    let named = spec.replacing(#""selector""#, with: #""serviceName":"s","selector""#)
    #expect(
      try trial.update(spec, to: spec.replacing(#""selector""#, with: #""replicas":3,"selector""#)).1 == [])
    #expect(
      try trial.update(spec, to: named).1 == [
        "spec: Forbidden: updates to statefulset spec for fields other than 'replicas', 'ordinals', 'template', "
          + "'updateStrategy', 'revisionHistoryLimit', 'persistentVolumeClaimRetentionPolicy' and 'minReadySeconds' "
          + "are forbidden"
      ])
  }

  private let job =
    #"{"metadata":{"name":"j"},"spec":{"template":{"spec":{"restartPolicy":"Never","containers":[{"name":"c","image":"i"}]}}}}"#

  @Test("a job is given a selector of its own, and its template stays")
  func jobs() throws {
    let trial = try trial("batch", "Job")
    #expect(try trial.create(job) == [])
    var object = try trial.defaulted(job)
    var context = StrategyContext(now: try StrategyFixture.now(), kind: trial.kind)
    context.generateUID = "u"
    trial.rules.prepareForCreate(&object, context)
    #expect(object.at("spec", "selector", "matchLabels", "batch.kubernetes.io/controller-uid") == "u")
    #expect(object.at("spec", "template", "metadata", "labels", "job-name") == "j")
    #expect(
      try trial.create(job.replacing("Never", with: "Always")) == [
        #"spec.template.spec.restartPolicy: Required value: valid values: "OnFailure", "Never""#
      ])
    let changed = try trial.update(job, to: job.replacing(#""image":"i""#, with: #""image":"k""#)).1
    let refused = changed.filter { $0.hasPrefix("spec.template: Invalid value:") }
    #expect(refused.count == 1 && refused.allSatisfy { $0.hasSuffix("field is immutable") })
  }
}
