#if canImport(Glibc)
  internal import Glibc
#else
  internal import Musl
#endif

/// Whether two texts are the same bytes. Swift's `==` takes composed and decomposed letters for the same; Kubernetes,
/// whose strings are bytes, doesn't.
@inline(__always)
package func exactly(_ one: String, _ other: String) -> Bool {
  guard one.utf8.count == other.utf8.count else { return false }
  // Short texts lie in the value itself, and long names mostly share their storage with the tables.
  let isCopy = withUnsafeBytes(of: one) { left in
    withUnsafeBytes(of: other) { $0.load(as: (Int, Int).self) == left.load(as: (Int, Int).self) }
  }
  return isCopy || haveSameBytes(one, other)
}

@inline(never)
private func haveSameBytes(_ one: String, _ other: String) -> Bool {
  other.withBytes { exactly(one, $0[...]) }
}

func exactly(_ text: String, _ bytes: Slice<UnsafeBufferPointer<UInt8>>) -> Bool {
  guard text.utf8.count == bytes.count else { return false }
  return text.withBytes { own in
    guard let left = own.baseAddress, let right = bytes.base.baseAddress else { return true }
    return memcmp(left, right + bytes.startIndex, own.count) == 0
  }
}

extension String {
  /// Unlike `withUTF8` it needs no copy of the string, and so counts no reference.
  @inline(__always)
  func withBytes<Result>(_ body: (UnsafeBufferPointer<UInt8>) -> Result) -> Result {
    guard let result = utf8.withContiguousStorageIfAvailable(body) else {
      preconditionFailure("only strings from Objective-C are not contiguous")
    }
    return result
  }
}

/// A text that is equal to another only when its bytes are: what keys of sets and dictionaries are made of.
package struct ExactText: Hashable, Comparable, Sendable, CustomStringConvertible {
  package let text: String

  @inline(__always)
  package init(_ text: String) { self.text = text }

  package var description: String { text }

  package static func == (one: ExactText, other: ExactText) -> Bool { exactly(one.text, other.text) }

  /// Swift's hash normalizes, so a client could send any number of distinct keys that all collide.
  package func hash(into hasher: inout Hasher) {
    text.withBytes { hasher.combine(bytes: UnsafeRawBufferPointer($0)) }
    // No text has this byte, so it separates the parts of a compound key.
    hasher.combine(UInt8.max)
  }

  /// Go's order of strings: by their bytes.
  package static func < (one: ExactText, other: ExactText) -> Bool {
    one.text.withBytes { left in other.text.withBytes { left.lexicographicallyPrecedes($0) } }
  }
}
