import Host
import KubeClient
import KubeObject
import KubeSchema
import KubeTypes
import KubeletHost
import ValidationCore
import WorkloadStrategies

/// Gives a static pod the checks and defaults that the API server would, since it runs without one.
enum StaticPodManifest {
  @Sendable static func read(_ manifest: JSONValue) throws -> CheckedManifest {
    guard manifest["apiVersion"] == "v1", manifest["kind"] == "Pod" else {
      throw CommandFailure("expected one object with apiVersion: v1 and kind: Pod")
    }
    var object = manifest
    let findings: SchemaCheck.Findings
    do {
      findings = try SchemaCheck.read(&object, as: Pod.groupVersionKind, isWhole: true)
    } catch {
      throw CommandFailure(error.message)
    }
    PodStrategy.pod.applyDefaults(to: &object, as: Pod.groupVersionKind)
    var pod = Pod(object)
    if pod.namespace.isEmpty { pod.metadata.namespace = "default" }
    let context = StrategyContext(now: .now(), kind: Pod.groupVersionKind)
    let errors = PodStrategy.pod.creationErrors(of: pod.json, isNamespaced: true, context)
    return CheckedManifest(pod, ignored: findings.messages, errors: errors.map(\.message))
  }
}
