internal import CEL
internal import KubeCEL

/// Compiled selectors by their text. The pods of a workload share them, so a scheduler keeps them between pods.
package struct SelectorCache: Sendable {
  fileprivate static let capacity = 64

  fileprivate var programs: [String: Program] = [:]

  package init() {}
}

/// Evaluates selectors for one pod, at most once for each device.
struct DeviceMatcher: Sendable {
  private struct Pair: Hashable {
    var demand: ObjectIdentifier
    var device: ObjectIdentifier
  }

  /// In units of CEL's cost.
  private static let costPerTurn: UInt64 = 10_000_000
  private static let costPerNode: UInt64 = 10_000_000
  private static let compileCostPerByte: UInt64 = 100
  private static let costPerEvaluation: UInt64 = 10

  private(set) var cache: SelectorCache
  private var budget = CostBudget(total: DeviceMatcher.costPerTurn + DeviceMatcher.costPerNode)
  private var results: [Pair: Result<Bool, AllocationFailure>] = [:]

  init(_ cache: SelectorCache) {
    self.cache = cache.programs.count > SelectorCache.capacity ? SelectorCache() : cache
  }

  /// Until then, the budget has at least `costPerNode` left.
  var isTurnOver: Bool {
    var turn = budget
    turn.total = Self.costPerTurn
    return turn.isExceeded
  }

  /// A new demand may get the address of one that is gone.
  mutating func forgetDemands() { results = [:] }

  mutating func matches(_ device: PublishedDevice, _ demand: DeviceDemand) throws(AllocationFailure) -> Bool {
    guard !demand.selectors.isEmpty else { return true }
    let pair = Pair(demand: ObjectIdentifier(demand), device: ObjectIdentifier(device))
    if let known = results[pair] { return try known.get() }
    var result = Result<Bool, AllocationFailure>.success(true)
    for (expression, place) in demand.selectors where result == .success(true) {
      guard !budget.isExceeded else { throw .tooMuchWork }
      result = evaluate(expression, at: place, on: device)
    }
    results[pair] = result
    return try result.get()
  }

  private mutating func evaluate(_ expression: String, at place: String, on device: PublishedDevice)
    -> Result<Bool, AllocationFailure>
  {
    let length = UInt64(expression.utf8.count)
    budget.charge(Self.costPerEvaluation + length / 100)
    let program: Program
    if let cached = cache.programs[expression] {
      program = cached
    } else {
      budget.charge(Self.compileCostPerByte * length)
      do { program = try DeviceEnvironment.environment.compile(expression) } catch {
        return .failure(.error("\(place): CEL compile error: \(error)"))
      }
      cache.programs[expression] = program
    }
    do throws(EvaluationError) {
      let value = try program.evaluate(Activation([device.value]), budget: &budget)
      guard let matches = value.bool else { throw .failed("the result has type \(value.typeName), not bool") }
      return .success(matches)
    } catch {
      return .failure(.error("\(place): CEL runtime error: \(error.description.prefix(512))"))
    }
  }
}
