/// A few hashes or numbers of keys, on the stack.
package struct PrefetchWindow {
  /// About as many reads as a processor can wait for at once.
  private typealias Values = InlineArray<32, UInt32>
  static var capacity: Int { Values.count }

  private var values = Values(repeating: 0)
  private(set) var count = 0

  subscript(index: Int) -> UInt32 {
    get { values[index] }
    set { values[index] = newValue }
  }

  mutating func append(_ value: UInt32) {
    values[count] = value
    count += 1
  }
}

extension Generation {
  /// Brings into the processor's cache what finding these keys will read, and returns the hashes of those that are
  /// probably not here. What it reads is added to `sum`.
  ///
  /// A look-up reads a place of the table, the entry that it names, and then the key and its newest version. Each read
  /// needs the one before, and with thousands of keys each misses the cache. Taking one step for all keys at a time
  /// lets those misses overlap: 32 keys wait about three times instead of a hundred. This is the group prefetching of
  /// Chen et al., "Improving Hash Join Performance through Prefetching" (2004).
  func prefetch(_ hashes: PrefetchWindow, into sum: inout Int) -> PrefetchWindow {
    if tree.isEmpty { return hashes }
    var (numbers, missing, total) = (PrefetchWindow(), PrefetchWindow(), 0)
    for index in 0..<hashes.count { total &+= tree.table.home(of: hashes[index]) }
    for index in 0..<hashes.count {
      if let number = tree.table.likelyNumber(of: hashes[index]) {
        numbers.append(number)
      } else {
        missing.append(hashes[index])
      }
    }
    var heads = numbers
    for index in 0..<numbers.count { heads[index] = UInt32(tree.table.head(.number(Int(numbers[index])))) }
    for index in 0..<numbers.count {
      let head = Int(heads[index])
      // A version spans two cache lines.
      total &+= Int(log.revision(head).main) &+ Int(log[head].depth)
      total &+= tree.table.withKey(Int(numbers[index])) { Int($0.last ?? 0) }
    }
    sum &+= total
    return missing
  }
}
