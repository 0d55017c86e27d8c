internal import KubeHelpers
internal import KubeObject
internal import KubeTypes

/// One entry of a LimitRange's `spec.limits`. Its problems are in Kubernetes' words.
struct LimitRangeItem {
  private typealias Amounts = [String: Quantity]

  let type: String
  private let json: JSONValue

  init(_ json: JSONValue) {
    type = json.string(at: "type")
    self.json = json
  }

  func amounts(_ field: String) -> FieldMap<Quantity> {
    FieldMap(field: ViewStorage(json.value(at: field))) ?? [:]
  }

  func problems(of pod: Pod) -> [String] {
    switch type {
    case "Pod": problems(requests: pod.requests(.excludingOverhead), limits: pod.limits(.excludingOverhead))
    case "Container":
      (pod.spec.containers + pod.spec.initContainers).flatMap {
        problems(requests: $0.resources.requests.dictionary, limits: $0.resources.limits.dictionary)
      }
    default: []
    }
  }

  /// A claim's limits mean nothing, so its request must lie within both bounds.
  func problems(of claim: PersistentVolumeClaim) -> [String] {
    guard type == "PersistentVolumeClaim" else { return [] }
    let requests = ("request", claim.spec.resources.requests.dictionary)
    return violations(of: "min", required: requests) + violations(of: "max", required: requests)
  }

  private func problems(requests: Amounts, limits: Amounts) -> [String] {
    let below = violations(of: "min", required: ("request", requests), optional: ("limit", limits))
    let above = violations(of: "max", required: ("limit", limits), optional: ("request", requests))
    let ratios: [String] = amounts("maxLimitRequestRatio").compactMap { name, bound in
      let rule = "\(name) max limit to request ratio per \(type) is \(bound.canonical)"
      guard let request = requests[name], !request.isZero else {
        return "\(rule), but no request is specified or request is 0"
      }
      guard let limit = limits[name], !limit.isZero else {
        return "\(rule), but no limit is specified or limit is 0"
      }
      let (dividend, divisor) = (Int128(limit.milliValue), Int128(request.milliValue))
      guard dividend * 1000 > divisor * Int128(bound.milliValue) else { return nil }
      let millionths = (dividend * 1_000_000 + divisor / 2) / divisor
      let fraction = String(1_000_000 + millionths % 1_000_000).dropFirst()
      return "\(rule), but provided ratio is \(millionths / 1_000_000).\(fraction)"
    }
    return below + above + ratios
  }

  /// `bound` is `min` or `max`.
  private func violations(
    of bound: String, required: (name: String, amounts: Amounts),
    optional: (name: String, amounts: Amounts)? = nil
  ) -> [String] {
    amounts(bound).compactMap { resource, limit in
      let rule = "\(bound)imum \(resource) usage per \(type) is \(limit.canonical)"
      guard required.amounts[resource] != nil else { return "\(rule).  No \(required.name) is specified" }
      for (name, amounts) in [required] + (optional.map { [$0] } ?? []) {
        if let amount = amounts[resource], bound == "min" ? amount < limit : amount > limit {
          return "\(rule), but \(name) is \(amount.canonical)"
        }
      }
      return nil
    }
  }
}
