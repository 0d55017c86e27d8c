internal import KubeObject

/// The lengths in bytes to which text from the API is cut.
enum TextLimit {
  static let word = 64
  static let name = 253
  static let message = 300
}

extension String {
  /// Returns at most `limit` bytes, ending with an ellipsis if something was left out.
  func cut(to limit: Int) -> String {
    guard utf8.count > limit else { return self }
    let ellipsis = "…"
    var end = utf8.index(startIndex, offsetBy: limit - ellipsis.utf8.count)
    while end > startIndex, UTF8.isContinuation(utf8[end]) { end = utf8.index(before: end) }
    return String(decoding: utf8[..<end], as: UTF8.self) + ellipsis
  }
}

extension Timestamp {
  /// Milliseconds since 1970, within the years 1970 to 9999, so that sums and differences cannot overflow.
  var milliseconds: Int64 { min(max(seconds, 0), 253_402_300_799) * 1000 + Int64(nanoseconds / 1_000_000) }
}

extension Sequence {
  /// Returns the first `count` elements of the sorted sequence, without sorting the others.
  func smallest(_ count: Int, by precedes: (Element, Element) -> Bool) -> [Element] {
    var kept: [Element] = []
    for element in self {
      if kept.count == count {
        guard let last = kept.last, precedes(element, last) else { continue }
        kept.removeLast()
      }
      kept.insert(element, at: kept.firstIndex { precedes(element, $0) } ?? kept.count)
    }
    return kept
  }
}
