internal import Bytes

/// A pod with a random mix of init containers, sidecars, probes and hooks, as YAML in flow style. If nobody
/// interferes, it either ends or becomes ready and stays so.
struct RandomPod {
  private var random: SplitMix64
  private let policy: String

  init(random: SplitMix64) {
    self.random = random
    policy = self.random.pick(["Always", "Always", "OnFailure", "Never"])
  }

  /// - node: one that the pod may be put on against its selector, so that the kubelet rejects it.
  mutating func yaml(name: String, app: String, node: String) -> String {
    let initializers = (0..<random.below(4)).map { random.chance(0.5) ? initializer($0) : sidecar($0) }
    let containers = (0..<random.number(in: 1...2)).map { regular($0) }
    let misfit = sometimes(0.08, "nodeName: \(node), nodeSelector: {disk: none},")
    let deadline = sometimes(0.12, "activeDeadlineSeconds: \(random.number(in: 3...20)),")
    return """
      {apiVersion: v1, kind: Pod, metadata: {name: \(name), labels: {app: \(app)}, \
      annotations: {simulated.tern.dev/stop-time: \(random.pick(["0s", "2s", "1h"]))}}, \
      spec: {\(misfit) \(deadline) restartPolicy: \(policy), terminationGracePeriodSeconds: 8, \
      automountServiceAccountToken: false, tolerations: [{operator: Exists, effect: NoExecute}], \
      volumes: [{name: data, emptyDir: {}}], initContainers: [\(initializers.joined(separator: ", "))], \
      containers: [\(containers.joined(separator: ", "))]}}
      """
  }

  private mutating func initializer(_ index: Int) -> String {
    let name = "init-\(index)"
    return container(name, script: random.chance(0.2) ? Self.failingOnce(name, seconds: 1) : "sleep 1", "")
  }

  private mutating func sidecar(_ index: Int) -> String {
    let startup = "startupProbe: {exec: {command: [cat, /up]}, periodSeconds: 1, failureThreshold: 30},"
    let fields = "restartPolicy: Always, \(sometimes(0.6, startup)) \(hooks())"
    return container("sidecar-\(index)", script: "sleep 2; touch /up; tail -f", fields)
  }

  private mutating func regular(_ index: Int) -> String {
    let (name, seconds) = ("main-\(index)", random.pick([1, 3, 10, 30]))
    let script =
      if policy == "Always" {
        // The first instance hangs after a while, which its liveness probe notices.
        sometimes(
          0.15, "if [ ! -f /data/\(name) ]; then touch /data/\(name); touch /alive; sleep 6; rm /alive; fi; ")
          + "tail -f"
      } else {
        random.chance(0.25) ? Self.failingOnce(name, seconds: seconds) : "sleep \(seconds)"
      }
    let readiness = sometimes(0.6, "readinessProbe: {exec: {command: ['true']}, periodSeconds: 10},")
    let liveness = sometimes(
      0.4, "livenessProbe: {exec: {command: [cat, /alive]}, periodSeconds: 4, failureThreshold: 1},")
    let resize = sometimes(
      policy == "Always" ? 0.3 : 0, "resizePolicy: [{resourceName: memory, restartPolicy: RestartContainer}],"
    )
    let fields = "\(readiness) \(liveness) \(resize) \(hooks()) resources: {requests: {memory: 10Mi}},"
    return container(name, script: script, fields)
  }

  private mutating func hooks() -> String {
    let postStart = sometimes(0.2, "postStart: {exec: {command: [sleep, '0.5']}},")
    return "lifecycle: {\(postStart) \(sometimes(0.3, "preStop: {sleep: {seconds: 2}},"))},"
  }

  private func container(_ name: String, script: String, _ fields: String) -> String {
    "{name: \(name), image: 'app:1', command: [sh, -c, '\(script)'], \(fields) "
      + "volumeMounts: [{name: data, mountPath: /data}]}"
  }

  private static func failingOnce(_ name: String, seconds: Int) -> String {
    "if [ -f /data/\(name) ]; then sleep \(seconds); else touch /data/\(name); sleep \(seconds); exit 1; fi"
  }

  private mutating func sometimes(_ probability: Double, _ text: String) -> String {
    random.chance(probability) ? text : ""
  }
}
