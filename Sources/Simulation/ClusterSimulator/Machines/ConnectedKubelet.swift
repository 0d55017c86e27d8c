internal import ControllerRuntime
internal import Kubelet

/// The component of `tern kubelet`, with a `RuntimeConnection` in place of the shell that calls containerd.
struct ConnectedKubelet: Component {
  private var component: KubeletComponent
  /// A simulation runs on one thread.
  private nonisolated(unsafe) let connection: RuntimeConnection

  init(_ kubelet: Kubelet, _ connection: RuntimeConnection) {
    component = KubeletComponent(kubelet)
    self.connection = connection
  }

  var deadline: Duration? { component.deadline }

  /// The kubelet goes by its machine's clock, not by the cluster's.
  mutating func handle(_ input: ComponentInput, at _: ComponentTime) -> [ComponentOutput] {
    let time = connection.machine.time
    if case .started = input { connection.open() }
    var outputs = component.handle(input, at: time)
    for input in connection.takeInputs() { outputs += component.deliver(input, at: time) }
    for case .call(let call) in component.takeEffects() { connection.submit(call) }
    return outputs
  }
}
