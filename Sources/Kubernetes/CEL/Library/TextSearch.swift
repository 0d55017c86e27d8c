/// Knuth, Morris and Pratt's search, which is linear for any input.
package enum TextSearch {
  /// Passes `found` each offset at which `part` begins, overlaps included, while it returns true. `part` is not empty.
  package static func occurrences(
    of part: UnsafeBufferPointer<UInt8>, in text: UnsafeBufferPointer<UInt8>, found: (Int) -> Bool
  ) {
    guard part.count <= text.count else { return }
    withUnsafeTemporaryAllocation(of: Int.self, capacity: part.count) { borders in
      var matched = 0
      func advance(over byte: UInt8) {
        while matched == part.count || (matched > 0 && part[matched] != byte) {
          matched = borders[matched - 1]
        }
        if part[matched] == byte { matched += 1 }
      }
      borders[0] = 0
      for index in 1..<part.count {
        advance(over: part[index])
        borders[index] = matched
      }
      matched = 0
      for index in text.indices {
        advance(over: text[index])
        if matched == part.count, !found(index + 1 - matched) { return }
      }
    }
  }
}
