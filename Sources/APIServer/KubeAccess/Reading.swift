internal import KubeObject

/// Reads of objects as a Go struct has them: what is missing, null or of another type is the zero value.
extension JSONValue {
  func text(_ path: String...) -> String { walk(path)?.string ?? "" }
  func texts(_ path: String...) -> [String] { (walk(path)?.array ?? []).compactMap(\.string) }
  func items(_ path: String...) -> [JSONValue] { walk(path)?.array ?? [] }

  private func walk(_ path: [String]) -> JSONValue? {
    var value = self
    for name in path {
      guard let next = value[name] else { return nil }
      value = next
    }
    return value
  }

  /// Sets a member that Go's `omitempty` would leave out when it is empty.
  mutating func setUnlessEmpty(_ name: String, _ text: String) {
    if !text.isEmpty { self[name] = .string(text) }
  }

  mutating func setUnlessEmpty(_ name: String, _ texts: [String]) {
    if !texts.isEmpty { self[name] = .texts(texts) }
  }

  static func texts(_ texts: [String]) -> JSONValue { .array(texts.map { .string($0) }) }
}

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
  func has(_ text: String) -> Bool { contains { exactly($0, text) } }

  /// As Go's `%q` shows a list.
  var goList: String { "[" + map { goQuoted($0) }.joined(separator: " ") + "]" }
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
func aggregated(_ messages: [String]) -> String {
  var known: Set<ExactText> = []
  let once = messages.filter { known.insert(ExactText($0)).inserted }
  return once.count == 1 ? once[0] : "[" + once.joined(separator: ", ") + "]"
}
