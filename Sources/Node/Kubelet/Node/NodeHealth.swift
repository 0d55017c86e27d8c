internal import KubeObject
internal import KubeTypes

/// The part of a Node's status that changes while the kubelet runs. What is not known yet stays as the API has
/// it, so that a restart of the kubelet does not show.
struct NodeHealth: Sendable {
  private struct Verdict {
    var type: String
    var holds: Bool
    var reason: String
    var message: String
  }

  /// For how long a ready node stays so without its runtime. Containers outlive a restart of that, and a node
  /// that is not ready loses its traffic.
  static let runtimeGracePeriod = Duration.seconds(30)
  private static let maxImages = 50
  private static let maxNamesOfImage = 5
  private static let features = [
    "ExtendWebSocketsToKubelet", "InPlacePodLevelResourcesVerticalScaling",
    "InPlacePodVerticalScalingInitContainers",
    "RestartAllContainersOnContainerExits",
  ]

  private(set) var runtime: RuntimeStatus?
  /// The uptime since which the runtime has had a problem.
  private(set) var outageStart: Duration?
  var images: [RuntimeImage]?
  var pressure: [NodePressure.Condition]?
  var isShuttingDown = false

  mutating func observe(_ status: RuntimeStatus, at uptime: Duration) {
    runtime = status
    outageStart = status.runtimeProblem == nil ? nil : outageStart ?? uptime
  }

  /// A condition that still holds keeps its times: the Lease is the heartbeat.
  func update(_ status: inout NodeStatus, hostFeatures: [String], now: Timestamp, uptime: Duration) {
    var conditions = status.conditions
    for own in verdicts(conditions, uptime: uptime) {
      let index = conditions.firstIndex { $0.type == own.type }
      let old = index.map { conditions[$0] }
      let value = ConditionStatus(own.holds)
      if old?.status == value, old?.reason == own.reason, old?.message == own.message { continue }
      let new = NodeCondition.with {
        ($0.type, $0.status, $0.reason, $0.message) = (own.type, value, own.reason, own.message)
        $0.lastHeartbeatTime = now
        $0.lastTransitionTime = old?.status == value ? old?.lastTransitionTime : now
      }
      if let index { conditions[index] = new } else { conditions.append(new) }
    }
    status.conditions = conditions
    status.declaredFeatures = Set(hostFeatures + Self.features).sorted()
    if let runtime, !runtime.name.isEmpty, runtime.runtimeProblem == nil { Self.update(&status, runtime) }
    guard let images else { return }
    status.images = images.sorted { ($1.sizeBytes, $0.id) < ($0.sizeBytes, $1.id) }.prefix(Self.maxImages)
      .map {
        image in
        ContainerImage.with {
          ($0.names, $0.sizeBytes) = (Array(image.names.prefix(Self.maxNamesOfImage)), image.sizeBytes)
        }
      }
  }

  private static func update(_ status: inout NodeStatus, _ runtime: RuntimeStatus) {
    status.nodeInfo.containerRuntimeVersion = "\(runtime.name)://\(runtime.version)"
    status.features = .with { $0.supplementalGroupsPolicy = runtime.supportsSupplementalGroupsPolicy }
    status.runtimeHandlers = runtime.handlers.sorted { $0.name < $1.name }.map { handler in
      let features = NodeRuntimeHandlerFeatures.with {
        $0.recursiveReadOnlyMounts = handler.supportsRecursiveReadOnlyMounts
        $0.userNamespaces = handler.supportsUserNamespaces
      }
      return NodeRuntimeHandler.with { ($0.name, $0.features) = (handler.name, features) }
    }
  }

  private func verdicts(_ old: [NodeCondition], uptime: Duration) -> [Verdict] {
    func held(_ type: String) -> Bool { old.contains { $0.type == type && $0.status == .true } }
    let pressures = NodePressure.Condition.allCases.map { condition in
      Self.verdict(condition, holds: pressure?.contains(condition) ?? held(condition.rawValue))
    }
    let problem: String?
    if isShuttingDown {
      problem = "node is shutting down"
    } else if let runtime, outageStart == nil {
      problem = runtime.networkProblem.map { "container runtime network not ready: \($0)" }
    } else if held("Ready"), uptime < (outageStart ?? .zero) + Self.runtimeGracePeriod || runtime == nil {
      problem = nil
    } else {
      problem = "container runtime is down: \(runtime?.runtimeProblem ?? "it has not answered yet")"
    }
    let ready = Verdict(
      type: "Ready", holds: problem == nil, reason: problem == nil ? "KubeletReady" : "KubeletNotReady",
      message: problem ?? "kubelet is posting ready status")
    return pressures + [ready]
  }

  private static func verdict(_ condition: NodePressure.Condition, holds: Bool) -> Verdict {
    let (reason, message) =
      switch (condition, holds) {
      case (.memory, false): ("KubeletHasSufficientMemory", "sufficient memory available")
      case (.memory, true): ("KubeletHasInsufficientMemory", "insufficient memory available")
      case (.disk, false): ("KubeletHasNoDiskPressure", "no disk pressure")
      case (.disk, true): ("KubeletHasDiskPressure", "disk pressure")
      case (.processes, false): ("KubeletHasSufficientPID", "sufficient PID available")
      case (.processes, true): ("KubeletHasInsufficientPID", "insufficient PID available")
      }
    return Verdict(type: condition.rawValue, holds: holds, reason: reason, message: "kubelet has " + message)
  }
}
