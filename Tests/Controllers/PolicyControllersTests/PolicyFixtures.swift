import ControllerRuntime
import InMemoryCluster
import KubeObject
import KubeTypes

func yaml(_ text: String) throws -> JSONValue { try YAML.parse(Array(text.utf8)) }

/// The response to discovery in a cluster with the custom resource Widget and an adapter for custom metrics.
func discovery(subresources: String = "{subresource: scale}") throws -> JSONValue {
  try yaml(
    """
    - items:
      - metadata: {name: example.com}
        versions:
        - version: v1
          resources:
          - {resource: widgets, responseKind: {kind: Widget}, scope: Namespaced, verbs: [create, delete, list, watch],
             subresources: [\(subresources)]}
      - {metadata: {name: custom.metrics.k8s.io}, versions: [{version: v1beta1}]}
    """)
}

extension Reconciler {
  /// Reconciles a key through all of its steps, and returns the plans.
  mutating func run(
    _ key: ObjectKey, in context: ReconcileContext, server: (APIRequest) throws -> APIResponse
  ) rethrows -> [ReconcilePlan<Step>] {
    var plans = [reconcile(key, in: context)]
    while let plan = plans.last, let step = plan.step {
      plans.append(resume(key, at: step, responses: try plan.requests.map(server), in: context))
    }
    return plans
  }
}

extension InMemoryCluster {
  /// Returns whether ten minutes pass without a write or an event.
  func isAtRest() throws -> Bool {
    _ = (takeWrites(), takeEvents())
    try advance(by: .seconds(600))
    return writes.isEmpty && events.isEmpty
  }

  /// Adds a workload named `web` whose pods have the label `app: web`. No controller runs it.
  func addWorkload(_ kind: String, replicas: Int) throws {
    try apply(
      """
      apiVersion: apps/v1
      kind: \(kind)
      metadata: {name: web}
      spec:
        replicas: \(replicas)
        selector: {matchLabels: {app: web}}
        template: {metadata: {labels: {app: web}}, spec: {containers: [{name: main, image: app}]}}
      """)
  }
}
