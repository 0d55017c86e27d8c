internal import HostNetworking
internal import KubeHelpers
package import KubeTypes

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
