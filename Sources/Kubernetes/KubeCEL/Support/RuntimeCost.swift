internal import CEL

/// The runtime costs that several libraries share.
enum RuntimeCost {
  /// Reading the first argument once.
  static let traversal: Overload.Cost = { call, _ in Overload.traversalCost(call[0].costSize) }
  /// Reading the first argument, and writing as much.
  static let rewrite: Overload.Cost = { call, _ in Overload.traversalCost(2 * call[0].costSize) }

  /// A pattern is taken to have a state for every four of its characters.
  static func search(in text: CELValue, patternLength: UInt64) -> UInt64 {
    Overload.traversalCost(text.costSize + 1) * ((patternLength + 3) / 4)
  }

  /// Reading all that the first argument contains. Strings are rounded down, so short ones are free.
  static let deepTraversal: Overload.Cost = { call, _ in
    var cost: UInt64 = 0
    var pending = [call[0]]
    while let value = pending.popLast() {
      let before = pending.count
      switch value {
      case .string(let text): cost += UInt64(Double(text.utf8.count) * 0.1)
      case .bytes(let bytes): cost += UInt64(Double(bytes.count) * 0.1)
      case .list(let list): pending += (try? list.elements()) ?? []
      case .map(let map): for entry in (try? map.entries()) ?? [] { pending += [entry.key, entry.value] }
      default: cost += 1
      }
      // A list may hold the same list many times over, and so have more parts than any request.
      if (try? call.addWork(pending.count - before)) == nil { return KubeLimits.perCall + 1 }
    }
    return cost
  }
}
