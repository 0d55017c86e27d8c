/// Ends the counting of references to what lives as long as the process.
///
/// Every request reads the same tables and handlers. Counting a reference writes to the object, so with several
/// event loops its cache line would move from core to core at nearly each read.
package enum Immortal {
  /// The object is never freed, and neither is anything that it refers to.
  package static func make(_ object: AnyObject) { immortalize(Unmanaged.passUnretained(object).toOpaque()) }

  package static func array<Element>(_ array: [Element]) -> [Element] {
    // An array is a reference to its storage. An empty one may be in read-only memory.
    if !array.isEmpty { immortalize(unsafeBitCast(array, to: UnsafeMutableRawPointer.self)) }
    return array
  }

  /// Returns a copy that has the form of a literal. A short string has no storage as it is.
  package static func text(_ text: String) -> String {
    let count = text.utf8.count
    guard count > 15, text.utf8.allSatisfy({ $0 < 0x80 }) else { return text }
    let bytes = UnsafeMutableBufferPointer<CChar>.allocate(capacity: count + 1)
    _ = bytes.initialize(fromContentsOf: text.utf8CString)
    guard let start = bytes.baseAddress else { return text }
    return String(
      _builtinStringLiteral: start._rawValue, utf8CodeUnitCount: count._builtinWordValue,
      isASCII: true._value)
  }
}

@_silgen_name("_swift_stdlib_immortalize")
private func immortalize(_ object: UnsafeMutableRawPointer)
