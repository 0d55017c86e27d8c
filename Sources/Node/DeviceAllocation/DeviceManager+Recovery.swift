/// A checkpoint that is lost takes two facts with it. The Node still knows which resources have a plugin, and the
/// runtime which pods may have devices. Until both have said so, pods that could be harmed wait.
///
/// Upstream instead sets the capacity of every extended resource to 0 if the file is missing, also of those without
/// a plugin, and counts the devices of running pods as free.
extension DeviceManager {
  struct Recovery: Sendable {
    /// Until this uptime, or until the Node has been seen, any resource may turn out to have a plugin. Static pods
    /// must not wait for an API server for ever.
    var nodeDeadline: Duration?
    var awaitsRuntime = false
    /// The names of the running pods whose requests are not known yet, by their UIDs.
    var unknownPods: [String: String] = [:]

    var knowsAllPods: Bool { !awaitsRuntime && unknownPods.isEmpty }
  }

  /// Takes the resources that had a plugin according to the Node, when that is first seen or found to be missing.
  package mutating func recover(resources names: [String], at uptime: Duration) {
    guard !exchange(&hasSeenNode, with: true) else { return }
    recovery.nodeDeadline = nil
    awaitPlugins(of: Set(names).filter { resources[$0] == nil }, until: uptime + Self.gracePeriod)
    advance()
  }

  /// Takes the names of the pods that run and have not been added, by their UIDs. Only the first call counts, and each
  /// of its pods must be added or released.
  package mutating func recover(runningPods: [String: String]) {
    guard exchange(&recovery.awaitsRuntime, with: false) else { return }
    recovery.unknownPods = runningPods
    advance()
  }

  /// Whether a container must not go without devices of this resource.
  func mayHavePlugin(_ resource: String) -> Bool {
    resources[resource] != nil || recovery.nodeDeadline != nil
  }

  static func waitForNode(about resource: String) -> String {
    "waiting to learn from the Node whether \(resource) has a device plugin"
  }

  /// Why it is not known which devices of the resource are free.
  func doubt(about resource: String) -> String? {
    if let holder = unrecordedHolder(of: resource) {
      return "it is not known which devices of \(resource) the pod \(holder) has; delete that pod"
    }
    guard !recovery.knowsAllPods else { return nil }
    let suspect = recovery.unknownPods.values.min().map { "the pod \($0)" } ?? "a running pod"
    return "the device checkpoint is lost; waiting to learn whether \(suspect) has devices of \(resource)"
  }

  /// Whether the next kubelet has to take the same care, although it will find a checkpoint.
  var hasDoubts: Bool {
    recovery.nodeDeadline != nil || !recovery.knowsAllPods
      || resources.keys.contains { unrecordedHolder(of: $0) != nil }
  }

  /// A running pod that may have any device of the resource, since the checkpoint was lost.
  func unrecordedHolder(of resource: String) -> String? {
    claims.values.filter { claim in
      (claim.phase == .inherited || claim.phase == .leaving)
        && claim.pending.contains { $0.resource == resource }
    }
    .map(\.name).min()
  }
}
