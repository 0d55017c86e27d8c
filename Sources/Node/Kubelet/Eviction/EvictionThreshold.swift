package import KubeObject

/// An eviction threshold: pods are evicted while less than this is available.
package struct EvictionThreshold: Equatable, Sendable {
  /// In the order in which shortages are dealt with.
  package enum Signal: String, CaseIterable, Sendable {
    case memory = "memory.available"
    case nodeBytes = "nodefs.available"
    case nodeInodes = "nodefs.inodesFree"
    case imageBytes = "imagefs.available"
    case imageInodes = "imagefs.inodesFree"
    case processes = "pid.available"
  }

  package enum Amount: Equatable, Sendable {
    case quantity(Quantity)
    /// Of the capacity, from 0 to 100.
    case percentage(Double)
  }

  package struct ParseError: Error, CustomStringConvertible {
    package let description: String
  }

  /// Upstream's.
  package static let defaults = [
    EvictionThreshold(.memory, .quantity(Quantity(100 << 20, format: .binarySI))),
    EvictionThreshold(.nodeBytes, .percentage(10)), EvictionThreshold(.nodeInodes, .percentage(5)),
    EvictionThreshold(.imageBytes, .percentage(15)), EvictionThreshold(.imageInodes, .percentage(5)),
  ]

  package var signal: Signal
  package var amount: Amount
  /// For how long a shortage must last before a pod is evicted. Zero for a hard threshold.
  package var gracePeriod = Duration.zero
  /// A shortage ends only when this much more than `amount` is available.
  package var minimumReclaim: Amount?

  package init(_ signal: Signal, _ amount: Amount) {
    self.signal = signal
    self.amount = amount
  }

  /// Reads the form of `--eviction-hard`, as in `memory.available<100Mi,nodefs.available<10%`. As upstream, it
  /// takes `0%` and `100%` to turn a threshold off.
  package static func parse(_ list: String) throws(ParseError) -> [EvictionThreshold] {
    var thresholds: [EvictionThreshold] = []
    for item in list.split(separator: ",") {
      let parts = item.filter { $0 != " " }.split(separator: "<").map(String.init)
      guard parts.count == 2, let signal = Signal(rawValue: parts[0]) else {
        let signals = Signal.allCases.map(\.rawValue).joined(separator: ", ")
        throw ParseError(description: "\"\(item)\" is not SIGNAL<AMOUNT; the signals are \(signals)")
      }
      thresholds.removeAll { $0.signal == signal }
      if parts[1].hasSuffix("%"), let share = Double(parts[1].dropLast()), (0...100).contains(share) {
        if share != 0, share != 100 { thresholds.append(EvictionThreshold(signal, .percentage(share))) }
      } else if let quantity = Quantity(parts[1]), quantity.sign >= 0 {
        thresholds.append(EvictionThreshold(signal, .quantity(quantity)))
      } else {
        throw ParseError(description: "\"\(item)\" needs an amount such as 100Mi or 10%")
      }
    }
    return thresholds
  }

  func value(capacity: Int) -> Int { amount.value(capacity: capacity) }
}

extension EvictionThreshold.Amount {
  func value(capacity: Int) -> Int {
    switch self {
    case .quantity(let quantity): Int(quantity.value)
    case .percentage(let share): Int(exactly: (Double(capacity) * share / 100).rounded(.down)) ?? capacity
    }
  }
}
