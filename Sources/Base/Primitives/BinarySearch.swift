extension RandomAccessCollection {
  /// Returns the first index whose element satisfies the predicate, or `endIndex`, by binary search.
  ///
  /// The elements that satisfy it must all come after those that do not. In `[1, 3, 3, 7]`, `{ $0 >= 3 }` gives 1,
  /// where 3 would be inserted first, and `{ $0 > 3 }` gives 3. To search by index, call it on a range. The name and
  /// the contract are those of swift-algorithms.
  @inlinable @inline(__always)
  package func partitioningIndex<Failure: Error>(
    where belongsInSecondPartition: (Element) throws(Failure) -> Bool
  ) throws(Failure) -> Index {
    var (first, remaining) = (startIndex, count)
    while remaining > 0 {
      let half = remaining / 2
      let middle = index(first, offsetBy: half)
      if try belongsInSecondPartition(self[middle]) {
        remaining = half
      } else {
        first = index(after: middle)
        remaining -= half + 1
      }
    }
    return first
  }
}
