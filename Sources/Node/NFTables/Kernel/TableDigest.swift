/// A summary of what a table holds, by which a process notices that another program has changed it.
///
/// The part of each set is a sum over its elements. So it does not depend on their order, and its owner keeps it
/// current without reading the table. Digests can be compared only within one process.
package struct TableDigest: Equatable, Sendable {
  /// A hash of the rules of each chain that has any.
  package var chains: [String: Int] = [:]
  /// Invariant: an empty set has no entry.
  package private(set) var sets: [String: Int] = [:]

  package init() {}

  package mutating func change(removing removed: [SetElement], adding added: [SetElement]) {
    for element in removed { add(0 &- Self.hash(of: element), to: element.set) }
    for element in added { add(Self.hash(of: element), to: element.set) }
  }

  package mutating func delete(chains: [String], sets: [String]) {
    for name in chains { self.chains[name] = nil }
    for name in sets { self.sets[name] = nil }
  }

  mutating func add(_ hash: Int, to set: String) {
    let sum = sets[set, default: 0] &+ hash
    sets[set] = sum == 0 ? nil : sum
  }

  /// Of a map's value, only the chain that it leads to counts.
  static func hash(key: ArraySlice<UInt8>, chain: String?) -> Int {
    var hasher = Hasher()
    key.withUnsafeBytes { hasher.combine(bytes: $0) }
    hasher.combine(chain)
    return hasher.finalize()
  }

  private static func hash(of element: SetElement) -> Int {
    let key = KernelTable.bytes(element.key)[...]
    return switch element.value {
    case .jump(let chain), .goto(let chain): hash(key: key, chain: chain)
    case .none, .data, .drop: hash(key: key, chain: nil)
    }
  }
}
