internal import KubeHelpers
internal import KubeTypes

/// The tolerations of a pod that apply to NoExecute taints. They are grouped by key, so that the work is the sum of
/// tolerations and taints, and not their product.
struct NoExecuteTolerations {
  /// Those that come before `wildcard`, in their order.
  private var byKey: [String: [Toleration]] = [:]
  /// The first that matches every taint.
  private var wildcard: Toleration?

  init(_ tolerations: [Toleration]) {
    for toleration in tolerations where toleration.effect == "" || toleration.effect == .noExecute {
      if toleration.key.isEmpty, toleration.operator == "Exists" {
        wildcard = toleration
        break
      }
      byKey[toleration.key, default: []].append(toleration)
    }
  }

  /// Returns how long the pod may stay under the taint, or nil for ever. The first toleration that matches counts.
  func duration(under taint: Taint) -> Duration? {
    guard let toleration = byKey[taint.key]?.first(where: { $0.tolerates(taint) }) ?? wildcard else {
      return .zero
    }
    return toleration.tolerationSeconds.map { .seconds(min(max($0, 0), Int(Int32.max))) }
  }
}
