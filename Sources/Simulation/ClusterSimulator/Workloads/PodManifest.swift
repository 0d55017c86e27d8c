/// A small pod template, and manifests around it, as YAML in flow style.
struct PodManifest {
  static let readyAnnotation = "simulated.tern.dev/ready"

  /// Its label `app`, and the name of the workload.
  var app: String
  var image = "v1"
  var cpuMillis = 0
  /// What the simulated node is to do with it, by annotation name without the prefix.
  var behavior: KeyValuePairs<String, String> = ["ready-after": "1s", "stop-time": "1s"]
  /// More fields of the spec, each followed by a comma.
  var spec = ""
  /// Whether it is evicted from a silent node, after five seconds so that a short run sees it.
  var leavesSilentNode = true

  var yaml: String { "{\(fields(metadata: ""))}" }

  private func fields(metadata: String) -> String {
    let annotations = behavior.map { "simulated.tern.dev/\($0.key): '\($0.value)'" }.joined(separator: ", ")
    let resources = cpuMillis == 0 ? "" : ", resources: {requests: {cpu: \(cpuMillis)m}}"
    let toleration =
      "{operator: Exists, effect: NoExecute\(leavesSilentNode ? ", tolerationSeconds: 5" : "")}"
    return """
      metadata: {\(metadata) labels: {app: \(app)}, annotations: {\(annotations)}}, \
      spec: {\(spec) automountServiceAccountToken: false, \
      tolerations: [\(toleration)], \
      containers: [{name: main, image: '\(image)'\(resources)}]}
      """
  }

  func pod(named name: String, in namespace: String = "default") -> String {
    "{apiVersion: v1, kind: Pod, \(fields(metadata: "name: \(name), namespace: \(namespace),"))}"
  }

  /// A workload of the group `apps`.
  /// - spec: more fields of its spec.
  func workload(_ kind: String, in namespace: String = "default", spec: String) -> String {
    """
    {apiVersion: apps/v1, kind: \(kind), metadata: {name: \(app), namespace: \(namespace), labels: {app: \(app)}}, \
    spec: {selector: {matchLabels: {app: \(app)}}, template: \(yaml), \(spec)}}
    """
  }
}
