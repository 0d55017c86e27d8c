internal import KubeObject

extension String {
  /// What follows `prefix`, where the text begins with the same bytes.
  func after(_ prefix: StaticString) -> String? {
    var text = self
    return text.withUTF8 { bytes in
      let start = UnsafeBufferPointer(start: prefix.utf8Start, count: prefix.utf8CodeUnitCount)
      guard bytes.starts(with: start) else { return nil }
      return String(decoding: bytes[start.count...], as: UTF8.self)
    }
  }
}

extension [String] {
  package func has(_ text: String) -> Bool { contains { exactly($0, text) } }

  /// As Go's `%q` shows a list.
  package var goList: String { "[" + map { goQuoted($0) }.joined(separator: " ") + "]" }
}

extension Hasher {
  /// Texts that Swift takes for equal, but whose bytes differ, get hashes of their own.
  mutating func combine(bytesOf text: String) {
    var text = text
    text.withUTF8 { combine(bytes: UnsafeRawBufferPointer($0)) }
    combine(UInt8.max)
  }
}

/// Several messages as Go's aggregated errors have them: each once, in brackets where they are more than one.
package func aggregated(_ messages: [String]) -> String {
  var known: Set<ExactText> = []
  let once = messages.filter { known.insert(ExactText($0)).inserted }
  return once.count == 1 ? once[0] : "[" + once.joined(separator: ", ") + "]"
}
