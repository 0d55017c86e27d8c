import KubeObject
package import KubeTypes

package enum QualityOfService: String, Sendable {
  case guaranteed = "Guaranteed"
  case burstable = "Burstable"
  case bestEffort = "BestEffort"
}

extension Pod {
  /// The class in the pod's status, or else the one that follows from its resources.
  package var qualityOfService: QualityOfService {
    if let stored = QualityOfService(rawValue: status.qosClass) { return stored }
    let parts = spec.resources.map { [$0] } ?? (spec.containers + spec.initContainers).map(\.resources)
    var hasAny = false
    var isGuaranteed = true
    for part in parts {
      for name in ["cpu", "memory"] {
        let request = part.requests[name].flatMap { $0.sign > 0 ? $0 : nil }
        let limit = part.limits[name].flatMap { $0.sign > 0 ? $0 : nil }
        if request != nil || limit != nil { hasAny = true }
        if limit == nil || request != limit { isGuaranteed = false }
      }
    }
    guard hasAny else { return .bestEffort }
    return isGuaranteed ? .guaranteed : .burstable
  }
}
