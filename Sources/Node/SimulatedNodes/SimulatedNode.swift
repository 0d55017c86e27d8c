internal import ControllerRuntime
internal import KubeTypes
internal import Kubelet

/// A kubelet that is wired to a simulated runtime.
struct SimulatedNode: Sendable {
  struct Effects {
    /// Its calls have all been performed.
    var kubelet = KubeletEffects()
    var runtimeTimers: [(podUID: String, uptime: Duration)] = []
  }

  enum Input {
    case kubelet(Kubelet.Input)
    case runtimeTimer(podUID: String)
  }

  var kubelet: Kubelet
  var runtime: SimulatedRuntime

  /// Passes calls and results back and forth until both sides wait for something else.
  mutating func handle(_ input: Input, at time: ComponentTime) -> Effects {
    var effects = Effects()
    var fromRuntime = SimulatedRuntime.Effects()
    switch input {
    case .runtimeTimer(let uid):
      runtime.wake(uid, at: time, &fromRuntime)
    case .kubelet(let input):
      if case .podChanged(let pod) = input { runtime.update(pod, at: time, &fromRuntime) }
      if case .pods(let pods) = input {
        for pod in pods { runtime.update(pod, at: time, &fromRuntime) }
      }
      kubelet.handle(input, at: time, &effects.kubelet)
    }
    repeat {
      for input in exchange(&fromRuntime.inputs, with: []) {
        kubelet.handle(input, at: time, &effects.kubelet)
      }
      for call in exchange(&effects.kubelet.calls, with: []) { runtime.perform(call, at: time, &fromRuntime) }
    } while !fromRuntime.inputs.isEmpty
    effects.runtimeTimers = fromRuntime.timers
    return effects
  }
}
