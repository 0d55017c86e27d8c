/// How NodeResourcesFit ranks the nodes that fit.
enum ScoringStrategy: Equatable, Sendable {
  struct Point: Equatable, Sendable {
    /// Both are percentages.
    var utilization: Int
    var score: Int
  }

  case leastAllocated
  case mostAllocated
  /// The points are sorted by utilization, and there is at least one.
  case requestedToCapacityRatio([Point])

  /// Returns a score from 0 to 100 for one resource of a node that has some of it.
  func score(requested: Int, allocatable: Int) -> Int {
    let requested = min(requested, allocatable)
    switch self {
    case .leastAllocated: return (allocatable - requested) * 100 / allocatable
    case .mostAllocated: return requested * 100 / allocatable
    case .requestedToCapacityRatio(let points):
      let utilization = requested * 100 / allocatable
      guard let index = points.firstIndex(where: { utilization <= $0.utilization }) else {
        return points[points.count - 1].score
      }
      guard index > 0 else { return points[0].score }
      let (low, high) = (points[index - 1], points[index])
      return low.score
        + (high.score - low.score) * (utilization - low.utilization) / (high.utilization - low.utilization)
    }
  }
}

/// The scores of NodeResourcesFit and NodeResourcesBalancedAllocation for one pod.
struct ResourceScorer: Sendable {
  private struct Request {
    var name: ResourceName
    var amount: Int
    var weight = 1

    /// A scalar resource that the pod does not ask for says nothing about a node.
    var isRelevant: Bool {
      if case .scalar = name { amount > 0 } else { true }
    }
  }

  private let strategy: ScoringStrategy
  private let fitWeight: Int
  private let fitRequests: [Request]
  private let balanceWeight: Int
  private let balanceRequests: [Request]

  init(_ pod: PodFootprint, profile: SchedulerProfile) {
    strategy = profile.strategy
    fitWeight = profile.weights.nodeResourcesFit
    var scored = pod.requests
    (scored.cpu, scored.memory) = (pod.scoredCPU, pod.scoredMemory)
    fitRequests = profile.scoredResources.map {
      Request(name: $0.name, amount: scored[$0.name], weight: $0.weight)
    }
    .filter(\.isRelevant)
    balanceRequests = profile.balancedResources.map { Request(name: $0, amount: pod.requests[$0]) }
      .filter(\.isRelevant)
    balanceWeight = balanceRequests.contains { $0.amount > 0 } ? profile.weights.balancedAllocation : 0
  }

  func score(_ allocatable: Resources, _ usage: NodeUsage) -> Int {
    var total = fitWeight * fit(allocatable, usage)
    if balanceWeight > 0 {
      // The score says how much the pod improves the balance, with 75 for no change.
      let change = balance(allocatable, usage, addsPod: true) - balance(allocatable, usage, addsPod: false)
      total += balanceWeight * (50 + (50 + change) / 2)
    }
    return total
  }

  private func fit(_ allocatable: Resources, _ usage: NodeUsage) -> Int {
    let isShaped = if case .requestedToCapacityRatio = strategy { true } else { false }
    var (sum, weights) = (0, 0)
    for request in fitRequests {
      let capacity = allocatable[request.name]
      guard capacity > 0 else { continue }
      let used =
        switch request.name {
        case .cpu: usage.scoredCPU.amount
        case .memory: usage.scoredMemory.amount
        default: usage[request.name]
        }
      let score = strategy.score(requested: used + request.amount, allocatable: capacity)
      if isShaped, score == 0 { continue }
      sum += score * request.weight
      weights += request.weight
    }
    guard weights > 0 else { return 0 }
    return isShaped ? (2 * sum + weights) / (2 * weights) : sum / weights
  }

  /// Returns 100 less the standard deviation of the resources' utilization in percent.
  private func balance(_ allocatable: Resources, _ usage: NodeUsage, addsPod: Bool) -> Int {
    func fraction(_ request: Request) -> Double? {
      let capacity = allocatable[request.name]
      guard capacity > 0 else { return nil }
      return min(Double(usage[request.name] + (addsPod ? request.amount : 0)) / Double(capacity), 1)
    }
    if balanceRequests.count == 2 {
      guard let one = fraction(balanceRequests[0]), let other = fraction(balanceRequests[1]) else {
        return 100
      }
      return Int((1 - abs((one - other) / 2)) * 100)
    }
    let fractions = balanceRequests.compactMap(fraction)
    guard fractions.count > 1 else { return 100 }
    let mean = fractions.reduce(0, +) / Double(fractions.count)
    let variance = fractions.reduce(0) { $0 + ($1 - mean) * ($1 - mean) } / Double(fractions.count)
    return Int((1 - variance.squareRoot()) * 100)
  }
}
