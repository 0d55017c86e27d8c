extension UInt8 {
  var isDigit: Bool { self &- 48 < 10 }
  var isLetter: Bool { (self | 0x20) &- 97 < 26 }
}

/// The parsers work on bytes, because a Swift `Character` may join a separator with the mark that follows it.
extension ArraySlice<UInt8> {
  var text: String { String(decoding: self, as: UTF8.self) }

  func isAlphanumeric(or punctuation: String) -> Bool {
    allSatisfy { $0.isLetter || $0.isDigit || punctuation.utf8.contains($0) }
  }

  /// The parts around the first separator. `after` is nil if there is none.
  func cut(at separator: Unicode.Scalar) -> (before: Self, after: Self?) {
    guard let index = firstIndex(of: UInt8(ascii: separator)) else { return (self, nil) }
    return (self[..<index], self[(index + 1)...])
  }

  /// At most `limit` fields, empty ones included.
  func fields(separatedBy separator: Unicode.Scalar, limit: Int = .max) -> [Self] {
    split(separator: UInt8(ascii: separator), maxSplits: limit - 1, omittingEmptySubsequences: false)
  }
}
