internal import KubeHelpers
package import KubeTypes

/// What self-fencing keeps on Nodes. docs/internals/self-fencing.md explains the protocol.
package enum FencingKey {
  /// The annotation with the node's own `FencingPromise`.
  package static let promise = "tern.dev/fencing-promise"
  /// The controller's annotation `PROMISE_ID-RESOURCE_VERSION`, which no two requests share. A node cannot write it.
  package static let request = "tern.dev/fencing-request"
  /// The annotation with the node's own `WitnessReport`.
  package static let report = "tern.dev/fencing-witness"
  static let taint = "node.kubernetes.io/out-of-service"
  /// The value of the controller's taint is this and the ID of the boot that has ended.
  static let taintPrefix = "watchdog-"
}

extension Node {
  /// Nil unless it is from the boot that the kubelet has last reported.
  package var fencingPromise: FencingPromise? {
    guard let text = annotations[FencingKey.promise], let promise = FencingPromise(text) else { return nil }
    return promise.bootID == status.nodeInfo.bootID ? promise : nil
  }

  /// Nil unless it is about `fencingPromise`.
  var fencingRequest: String? {
    guard let request = annotations[FencingKey.request], let promise = fencingPromise else { return nil }
    return request.hasPrefix("\(promise.id)-") ? request : nil
  }

  /// The out-of-service taint, unless somebody else has set it.
  var fencingTaint: Taint? {
    spec.taints.first { $0.key == FencingKey.taint && $0.value.hasPrefix(FencingKey.taintPrefix) }
  }
}

extension Pod {
  /// Whether it has not ended, and the taint evicts it sooner or later. The first toleration that matches counts.
  func mustLeave(under taint: Taint) -> Bool {
    guard !isTerminal else { return false }
    guard let toleration = spec.tolerations.first(where: { $0.tolerates(taint) }) else { return true }
    return toleration.tolerationSeconds != nil
  }
}
