import KubeObject
import KubeTypes
import Kubelet

/// A container runtime whose calls succeed at once, unless a test says otherwise.
struct ScriptedRuntime {
  var pods: [String: RuntimePod] = [:]
  var images: Set<String> = ["app", "app2"]
  var stopExitCode = 143
  /// By the name of the operation.
  var errors: [String: (message: String, reason: RuntimeResult.ErrorReason?)] = [:]
  private var sequence = 0

  mutating func perform(_ call: RuntimeCall, now: Timestamp) -> RuntimeResult {
    var state = pods[call.podUID]?.state ?? PodRuntimeState()
    if let error = errors[call.name] {
      return RuntimeResult(call, error: error.message, errorReason: error.reason, state: state)
    }
    func change(_ id: String?, _ body: (inout ContainerInstance) -> Void) {
      for index in state.containers.indices where id == nil || state.containers[index].id == id {
        body(&state.containers[index])
      }
    }
    var image: RuntimeImage?
    sequence += 1
    switch call.operation {
    case .runSandbox(let attempt, _, _):
      let address = IPAddress(.v4, 0x0a00_0000 + UInt128(sequence))
      state.sandbox = Sandbox(id: "s\(sequence)", attempt: attempt, isReady: true, addresses: [address])
    case .stopSandbox:
      state.sandbox?.isReady = false
      change(nil) { $0.exit = $0.exit ?? .init(code: 137, finishedAt: now) }
    case .removeSandboxes:
      pods[call.podUID] = nil
      return RuntimeResult(call, state: PodRuntimeState())
    case .findImage(let container), .pullImage(let container):
      if call.name == "pullImage" { images.insert(container.image) }
      if images.contains(container.image) { image = RuntimeImage(id: "id-" + container.image) }
    case .createContainer(let container, let sandboxID, let attempt, let imageID):
      state.containers.append(
        ContainerInstance(
          id: "c\(sequence)", name: container.name, sandboxID: sandboxID, attempt: attempt,
          image: container.spec.image, imageID: imageID))
    case .startContainer(let id): change(id) { $0.startedAt = now }
    case .stopContainer(let id, _): change(id) { $0.exit = .init(code: stopExitCode, finishedAt: now) }
    case .removeContainer(let id): state.containers.removeAll { $0.id == id }
    case .inspect, .setUpVolumes, .tearDownVolumes, .resize, .probe, .runHook: break
    }
    if state.sandbox != nil {
      pods[call.podUID] = RuntimePod(
        uid: call.podUID, namespace: call.pod.namespace, name: call.pod.name, state: state)
    }
    return RuntimeResult(call, image: image, state: state)
  }
}

extension RuntimeCall {
  var name: String { Mirror(reflecting: operation).children.first?.label ?? "\(operation)" }
}
