internal import CRI
internal import KubeObject
internal import Kubelet

/// What the runtime has of one pod, as last read.
struct PodRecord: Sendable {
  /// Oldest first.
  var sandboxes: [CRISandbox] = []
  /// Those of the newest sandbox.
  var addresses: [IPAddress] = []
  /// By name, then by attempt.
  var containers: [ContainerRecord] = [] {
    didSet {
      instances = containers.map(\.instance)
      indexes = Dictionary(zip(containers.map(\.id), containers.indices)) { first, _ in first }
    }
  }
  /// Each result carries these. Since they share one buffer, the kubelet sees at once that they are unchanged.
  private var instances: [ContainerInstance] = []
  private var indexes: [String: Int] = [:]

  var isEmpty: Bool { sandboxes.isEmpty && containers.isEmpty }
  var name: String { sandboxes.last?.metadata.name ?? "" }
  var namespace: String { sandboxes.last?.metadata.namespace ?? "" }

  var state: PodRuntimeState {
    var state = PodRuntimeState()
    state.sandbox = sandboxes.last.map {
      Sandbox(id: $0.id, attempt: Int($0.metadata.attempt), isReady: $0.state == .ready, addresses: addresses)
    }
    state.containers = instances
    return state
  }

  /// The state of each sandbox and container by its ID, for comparison with a list.
  var summary: [String: Int] {
    var summary: [String: Int] = [:]
    for sandbox in sandboxes { summary[sandbox.id] = sandbox.state.rawValue }
    for container in containers { summary[container.id] = container.state.rawValue }
    return summary
  }

  /// Older sandboxes that hold no container whose status or log could be asked for.
  var unusedSandboxes: [String] {
    sandboxes.dropLast().map(\.id).filter { id in !containers.contains { $0.instance.sandboxID == id } }
  }

  func container(_ id: String) -> ContainerRecord? { indexes[id].map { containers[$0] } }

  func hasSandboxOrContainer(_ id: String) -> Bool {
    indexes[id] != nil || sandboxes.contains { $0.id == id }
  }
}

struct ContainerRecord: Sendable {
  /// Without the runtime's name.
  var id: String
  var state: CRIContainerState
  var logPath: String
  var instance: ContainerInstance

  /// Takes the runtime's name off an ID such as `containerd://4f2a`.
  static func bareID(_ id: String) -> String { id.split(separator: "/").last.map(String.init) ?? id }

  init(_ status: CRIContainerStatus, sandboxID: String, runtime: String, terminationMessage: String) {
    id = status.id
    state = status.state
    logPath = status.logPath
    let named = status.image.userSpecifiedImage
    instance = ContainerInstance(
      id: "\(runtime)://\(status.id)", name: status.metadata.name, sandboxID: sandboxID,
      attempt: Int(status.metadata.attempt),
      image: status.annotations[RuntimeLabels.image] ?? (named.isEmpty ? status.image.image : named),
      imageID: status.imageRef)
    if status.state != .created, status.startedAt > 0 {
      instance.startedAt = Timestamp(unixNanoseconds: status.startedAt)
    }
    if status.user.hasLinux {
      let user = status.user.linux
      instance.user = .init(
        uid: Int(user.uid), gid: Int(user.gid), supplementalGroups: user.supplementalGroups.map { Int($0) })
    }
    if status.state == .exited {
      instance.exit = .init(
        code: Int(status.exitCode), reason: status.reason.isEmpty ? nil : status.reason,
        message: [status.message, terminationMessage].filter { !$0.isEmpty }.joined(separator: ": "),
        finishedAt: Timestamp(unixNanoseconds: status.finishedAt))
    }
  }
}
