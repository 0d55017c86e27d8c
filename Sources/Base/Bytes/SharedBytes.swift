/// An immutable part of a byte array, which is passed on without a copy.
///
/// A large value arrives in a peer's frame. Its log entry, its command, its version in memory and its watch events
/// are all parts of that one array. Unlike `ArraySlice`, this takes 16 bytes, its indexes begin at 0, and it tells how
/// much memory it keeps alive, so that whoever holds it for long can decide to copy it.
///
/// Invariant: the part lies within `storage`.
public struct SharedBytes: Sendable {
  @usableFromInline let storage: [UInt8]
  @usableFromInline let start: UInt32
  @usableFromInline let length: UInt32

  @inlinable public init(_ bytes: [UInt8]) { self.init(bytes, 0..<bytes.count) }

  @inlinable init(_ storage: [UInt8], _ range: Range<Int>) {
    precondition(range.lowerBound >= 0 && range.upperBound <= storage.count, "a part outside of its array")
    self.storage = storage
    (start, length) = (UInt32(range.lowerBound), UInt32(range.count))
  }

  /// The size of the whole array that this keeps in memory.
  @inlinable public var retainedBytes: Int { storage.count }

  /// Copies the bytes, unless they are the whole array.
  @inlinable public var array: [UInt8] { count == storage.count ? storage : withUnsafeBytes { [UInt8]($0) } }

  /// Returns these of its bytes, without a copy.
  @inlinable package func part(_ range: Range<Int>) -> SharedBytes {
    precondition(range.lowerBound >= 0 && range.upperBound <= count, "a part outside of the bytes")
    return SharedBytes(storage, Int(start) + range.lowerBound..<Int(start) + range.upperBound)
  }

  public func sharesStorage(with other: SharedBytes) -> Bool {
    storage.withUnsafeBytes { own in other.storage.withUnsafeBytes { own.baseAddress == $0.baseAddress } }
  }

  @inlinable public func withUnsafeBytes<Result>(_ body: (UnsafeRawBufferPointer) throws -> Result) rethrows
    -> Result
  {
    try storage.withUnsafeBytes {
      try body(UnsafeRawBufferPointer(rebasing: $0[Int(start)..<Int(start) + count]))
    }
  }
}

extension SharedBytes: RandomAccessCollection {
  @inlinable public var startIndex: Int { 0 }
  @inlinable public var endIndex: Int { Int(length) }
  @inlinable public var count: Int { Int(length) }

  @inlinable public subscript(index: Int) -> UInt8 {
    precondition(index >= 0 && index < count, "an index outside of the bytes")
    return storage[Int(start) + index]
  }

  @inlinable public func withContiguousStorageIfAvailable<Result>(
    _ body: (UnsafeBufferPointer<UInt8>) throws -> Result
  ) rethrows -> Result? {
    try withUnsafeBytes { try $0.withMemoryRebound(to: UInt8.self, body) }
  }
}

extension SharedBytes: Hashable, ExpressibleByArrayLiteral, CustomStringConvertible {
  public init(arrayLiteral bytes: UInt8...) { self.init(bytes) }

  public static func == (one: SharedBytes, other: SharedBytes) -> Bool {
    guard one.count == other.count else { return false }
    if one.start == other.start, one.sharesStorage(with: other) { return true }
    return one.withUnsafeBytes { own in other.withUnsafeBytes { own.elementsEqual($0) } }
  }

  public func hash(into hasher: inout Hasher) {
    hasher.combine(count)
    withUnsafeBytes { hasher.combine(bytes: $0) }
  }

  public var description: String { array.description }
}
