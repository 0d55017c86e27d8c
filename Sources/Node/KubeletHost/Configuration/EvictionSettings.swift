internal import ComponentConfig
internal import KubeObject
internal import Kubelet

/// The settings that together make the eviction thresholds.
struct EvictionSettings: Sendable {
  typealias Failure = ConfigurationFieldError

  private static let signals = EvictionThreshold.Signal.allCases.map(\.rawValue)

  private var hard = EvictionThreshold.defaults
  /// The defaults of the signals that `evictionHard` does not name.
  private var unnamed: [EvictionThreshold] = []
  private var mergesDefaults = false
  private var soft: [EvictionThreshold] = []
  private var gracePeriods: [String: Duration] = [:]
  private var minimumReclaims: [EvictionThreshold] = []

  var thresholds: [EvictionThreshold] {
    var all = hard + (mergesDefaults ? unnamed : [])
    for var threshold in soft {
      threshold.gracePeriod = gracePeriods[threshold.signal.rawValue] ?? .zero
      all.append(threshold)
    }
    return all.map { threshold in
      var complete = threshold
      complete.minimumReclaim = minimumReclaims.first { $0.signal == threshold.signal }?.amount
      return complete
    }
  }

  /// Returns whether it knows the key.
  mutating func set(_ key: String, to field: ConfigurationField) throws(Failure) -> Bool {
    switch key {
    case "evictionHard":
      hard = try Self.amounts(field)
      unnamed = EvictionThreshold.defaults.filter { !field[$0.signal.rawValue].isPresent }
    case "mergeDefaultEvictionSettings": mergesDefaults = try field.required(field.bool())
    case "evictionSoft": soft = try Self.amounts(field)
    case "evictionMinimumReclaim": minimumReclaims = try Self.amounts(field)
    case "evictionSoftGracePeriod":
      try field.allow(Self.signals)
      for (signal, period) in try field.members() {
        gracePeriods[signal] = period.value == "0s" ? .zero : try period.duration()
      }
    default: return false
    }
    return true
  }

  func validate() throws(Failure) {
    for signal in soft.map(\.signal.rawValue) where gracePeriods[signal] == nil {
      throw Failure(description: "evictionSoft: \(signal) needs an entry in evictionSoftGracePeriod")
    }
  }

  private static func amounts(_ field: ConfigurationField) throws(Failure) -> [EvictionThreshold] {
    let limits = try field.members().map { signal, amount throws(Failure) in
      "\(signal)<\(try amount.required(amount.string()))"
    }
    do { return try EvictionThreshold.parse(limits.joined(separator: ",")) } catch {
      throw field.failure(error.description)
    }
  }
}
