internal import ControllerRuntime
internal import KubeObject
internal import KubeTypes
internal import Kubelet

/// A `Kubelet` of which only the Lease's requests and timers are carried out.
struct LeaseKubelet: Component {
  private var kubelet: Kubelet
  private var lastID = 0
  private(set) var deadline: Duration?

  init(_ node: String) {
    kubelet = Kubelet(NodeDescription(name: node, address: IPAddress(.v4, 1)), settings: .init())
  }

  mutating func handle(_ input: ComponentInput, at time: ComponentTime) -> [ComponentOutput] {
    var effects = KubeletEffects()
    switch input {
    case .started:
      return [
        .subscribe(
          SubscriptionID(0), Subscription(Node.resource, fieldSelector: "metadata.name=\(kubelet.name)"))
      ]
    case .watch(_, .replace(let objects, _)):
      kubelet.handle(.node(objects.first.map { Node($0) }), at: time, &effects)
    case .watch(_, .put(let object)): kubelet.handle(.node(Node(object)), at: time, &effects)
    case .response(_, let response): kubelet.handle(.response(.lease, response), at: time, &effects)
    case .timer: kubelet.handle(.timer(.lease), at: time, &effects)
    case .watch, .becameLeader, .lostLeadership: break
    }
    deadline = effects.timers.last { $0.task == .lease }?.uptime ?? deadline
    guard effects.readyTasks.contains(.lease), let request = kubelet.takeRequest(for: .lease, at: time) else {
      return []
    }
    lastID += 1
    return [.send(RequestID(lastID), request)]
  }
}
