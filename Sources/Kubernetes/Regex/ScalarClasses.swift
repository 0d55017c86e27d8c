/// Characters that no set of a pattern tells apart make one class, so that a step needs a look into a table
/// instead of into ranges.
struct ScalarClasses: Sendable {
  private(set) var count = 0
  /// Which sets a class is in: `words` numbers for each class, a bit for each set.
  private var members: [UInt64] = []
  private let words: Int
  private var ofASCII: [UInt16] = []
  /// The first code of each stretch that no range begins or ends within.
  private let starts: [UInt32]
  /// The class of each stretch; of each category in it, where sets have categories.
  private var ofStretch: [UInt16] = []
  private let categories: Int

  private static let maxStretches = 60_000
  private static let maxMembers = 200_000

  /// nil where the sets are too many to tell apart.
  init?(_ sets: [ScalarSet]) {
    words = (sets.count + 63) / 64
    categories = sets.contains { $0.categories != 0 } ? 30 : 1
    var bounds: Set<UInt32> = [0]
    for range in sets.flatMap(\.ranges) {
      bounds.insert(range.lowerBound)
      if range.upperBound < ScalarSet.last { bounds.insert(range.upperBound + 1) }
    }
    starts = bounds.sorted()
    let stretches = starts.count * categories
    guard stretches <= Self.maxStretches, stretches * words <= Self.maxMembers else { return nil }
    fill(sets)
    ofASCII = (0..<128).compactMap { Unicode.Scalar($0).map(wideClass) }
  }

  private mutating func fill(_ sets: [ScalarSet]) {
    var isNegated = [UInt64](repeating: 0, count: words)
    var inCategory = [[UInt64]](repeating: isNegated, count: categories)
    var changes: [UInt32: [Int]] = [:]
    for (index, set) in sets.enumerated() {
      let bit: UInt64 = 1 << UInt64(index % 64)
      if set.isNegated { isNegated[index / 64] |= bit }
      for category in 0..<categories where set.categories & (1 << UInt32(category)) != 0 {
        inCategory[category][index / 64] |= bit
      }
      for range in set.ranges {
        changes[range.lowerBound, default: []].append(index)
        changes[range.upperBound + 1, default: []].append(index)
      }
    }
    var inRange = [UInt64](repeating: 0, count: words)
    var known: [[UInt64]: UInt16] = [:]
    for start in starts {
      for index in changes[start] ?? [] { inRange[index / 64] ^= 1 << UInt64(index % 64) }
      for category in 0..<categories {
        var sets = inRange
        for word in 0..<words { sets[word] = (sets[word] | inCategory[category][word]) ^ isNegated[word] }
        if let there = known[sets] {
          ofStretch.append(there)
        } else {
          let new = UInt16(clamping: count)
          known[sets] = new
          ofStretch.append(new)
          members += sets
          count += 1
        }
      }
    }
  }

  func contains(_ set: Int, _ scalarClass: Int) -> Bool {
    members[scalarClass * words + set / 64] & (1 << UInt64(set % 64)) != 0
  }

  @inline(__always)
  subscript(_ scalar: Unicode.Scalar) -> Int {
    scalar.value < 128 ? Int(ofASCII[Int(scalar.value)]) : Int(wideClass(scalar))
  }

  private func wideClass(_ scalar: Unicode.Scalar) -> UInt16 {
    var low = 0
    var high = starts.count
    while high - low > 1 {
      let middle = (low + high) / 2
      if starts[middle] <= scalar.value { low = middle } else { high = middle }
    }
    guard categories > 1 else { return ofStretch[low] }
    return ofStretch[low * categories + GeneralCategories.index(of: scalar.properties.generalCategory)]
  }
}
