package import KubeObject
internal import KubeTypes

/// Runs the controllers of an API server, except those that an active controller manager runs. While it runs
/// none it caches nothing.
///
/// A manager is active while its Lease is held and renewed. Tern's lists its controllers on the Lease. Any other is
/// taken to run all of them.
package struct StandInManager: Component {
  package static let managerLease = ObjectKey(namespace: "kube-system", name: "kube-controller-manager")
  package static let controllersAnnotation = "tern.dev/controllers"

  /// The annotation names the holder, because upstream's manager keeps annotations when it takes the Lease.
  package static func annotation(holder: String, controllers: [String]) -> String {
    holder + " " + controllers.joined(separator: ",")
  }

  /// The manager numbers its own subscriptions from 1.
  private static let leaseSubscription = SubscriptionID(0)
  /// The time that a standby manager gets to take over.
  private static let grace = Duration.seconds(3)

  private let reconcilers: [any Reconciler]
  private var manager: ControllerManager
  private var running: [String] = []
  private var isLeader = false
  private var hasListed = false
  private var seenSpec: LeaseSpec?
  /// Until when the manager counts as active, and its controllers, or nil for all.
  private var other: (until: Duration, controllers: Set<String>?)?

  package init(reconcilers: [any Reconciler], seed: UInt64) {
    self.reconcilers = reconcilers
    manager = ControllerManager(reconcilers: [], seed: seed, warmsStandby: false)
  }

  package var deadline: Duration? { [manager.deadline, other?.until].compactMap { $0 }.min() }

  package mutating func handle(_ input: ComponentInput, at time: ComponentTime) -> [ComponentOutput] {
    var outputs: [ComponentOutput] = []
    switch input {
    case .started:
      let key = Self.managerLease
      let lease = Subscription(
        Lease.resource, namespace: key.namespace, fieldSelector: "metadata.name=\(key.name)")
      return [.subscribe(Self.leaseSubscription, lease)]
    case .watch(Self.leaseSubscription, .replace(let objects, _)):
      for object in objects { observe(Lease(object), at: time) }
      hasListed = true
    case .watch(Self.leaseSubscription, .put(let object)): observe(Lease(object), at: time)
    case .watch(Self.leaseSubscription, _): break
    case .becameLeader: isLeader = true
    case .lostLeadership: isLeader = false
    case .watch, .response: return manager.handle(input, at: time)
    case .timer: outputs = manager.handle(input, at: time)
    }
    if let until = other?.until, until <= time.uptime { other = nil }
    return outputs + select(at: time)
  }

  private mutating func observe(_ lease: Lease, at time: ComponentTime) {
    let spec = lease.spec
    guard spec != seenSpec else { return }
    seenSpec = spec
    guard let holder = spec.holderIdentity, !holder.isEmpty else {
      if other != nil { other?.until = time.uptime + Self.grace }
      return
    }
    var remaining = Duration.seconds(max(spec.leaseDurationSeconds ?? 0, 0)) + Self.grace
    // A Lease that was left long ago must not delay the start. A wrong clock costs a moment with two at work.
    if !hasListed, let renewed = spec.renewTime {
      remaining -= .seconds(max(time.now.seconds - renewed.seconds, 0))
    }
    let prefix = Self.annotation(holder: holder, controllers: [])
    let names = lease.annotations[Self.controllersAnnotation].flatMap { text in
      text.hasPrefix(prefix) ? Set(text.dropFirst(prefix.count).split(separator: ",").map(String.init)) : nil
    }
    other = (time.uptime + remaining, names)
  }

  /// Restarts the manager if other controllers are to run.
  private mutating func select(at time: ComponentTime) -> [ComponentOutput] {
    let wanted = reconcilers.filter { reconciler in
      guard isLeader, hasListed else { return false }
      return other.map { $0.controllers?.contains(reconciler.name) == false } ?? true
    }
    let names = wanted.map(\.name)
    guard names != running else { return [] }
    running = names
    var outputs = manager.handle(.lostLeadership, at: time)
    manager.replaceReconcilers(with: wanted)
    if !names.isEmpty {
      outputs.append(.log(.info, "starting controllers: \(names.joined(separator: ", "))"))
      outputs += manager.handle(.becameLeader, at: time)
    } else if isLeader {
      outputs.append(.log(.info, "a controller manager is active; stopping this server's controllers"))
    }
    return outputs
  }
}
