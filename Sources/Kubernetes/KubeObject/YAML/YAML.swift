/// Why a text is no YAML that is taken.
package struct YAMLError: Error, Sendable, CustomStringConvertible {
  package let message: String
  /// The message without the text that it may quote, for files that hold secrets.
  package var redacted = "is not valid YAML or JSON"
  package var description: String { message }
}

/// YAML as Kubernetes' tools read and write it: another spelling of JSON. The grammar is libyaml's.
package enum YAML {
  /// libyaml holds each directive against all before it, and copies a directive's prefix for each tag.
  private static let maxDirectiveBytes = 1024

  package struct Document: Sendable {
    package var value: JSONValue
    /// One message for each key that was set again, such as `line 9: key "a" already set in map`. The last
    /// value counts, and only strict decoding objects.
    package var duplicateKeys: [String] = []
  }

  /// The value of the first document, or null for an empty text.
  package static func parse(_ bytes: [UInt8], limits: JSONLimits = .request) throws(YAMLError) -> JSONValue {
    try document(bytes, limits: limits).value
  }

  /// Reads the first document of a text in UTF-8, or in UTF-16 with a byte order mark.
  package static func document(_ bytes: [UInt8], limits: JSONLimits = .request) throws(YAMLError) -> Document
  {
    try read(bytes, limits, isStrict: false)
  }

  /// Like `parse`, but throws where that would drop a part of the text: at a repeated key, and at a second document.
  /// Empty documents do not count.
  package static func parseStrictly(_ bytes: [UInt8], limits: JSONLimits = .request) throws(YAMLError)
    -> JSONValue
  {
    try read(bytes, limits, isStrict: true).value
  }

  /// One document of a stream.
  package struct LocatedDocument: Sendable {
    package var value: JSONValue
    package var line = 1
    /// The lines of the items of its top-level sequences, such as the `items` of a List. They may be unknown.
    package var itemLines: [Int] = []
    /// The top-level keys that were given again with another value, each with the line where that first happened.
    package var replacedKeys: [String: Int] = [:]
  }

  /// Reads all documents that are not empty, as kubectl does: the last value of a repeated key counts. The limits
  /// are for all documents together.
  package static func documents(_ bytes: [UInt8], limits: JSONLimits) throws(YAMLError) -> [LocatedDocument] {
    let text = try utf8(bytes)
    guard text.count <= limits.maxBytes, directiveBytes(text) <= maxDirectiveBytes else {
      throw YAMLError(message: "the text is too large, or has too many %TAG directives")
    }
    do {
      return try text.withUnsafeBufferPointer { text throws(YAMLError) in try YAMLReader.readAll(text, limits)
      }
    } catch {
      // Only libyaml knows lines, but it does not take all JSON.
      let documents = JSONStream.values(in: text)?.map { line, bytes in
        (try? JSONTape(Array(bytes), limits: limits).root.tree()).map {
          LocatedDocument(value: withResolvedNumbers($0.value), line: line)
        }
      }
      guard let documents, !documents.isEmpty, !documents.contains(where: { $0 == nil }) else { throw error }
      return documents.compactMap { $0 }
    }
  }

  /// Whether an error may show this key of a file with secrets. In `{secret:BASE64}` the secret is part of the key.
  package static func isFieldName(_ key: String) -> Bool {
    key.utf8.count < 32 && key.count(where: \.isUppercase) < 4
      && key.allSatisfy { $0.isASCII && ($0.isLetter || $0 == "-" || $0 == "_") }
  }

  private static func read(_ bytes: [UInt8], _ limits: JSONLimits, isStrict: Bool) throws(YAMLError)
    -> Document
  {
    guard bytes.count <= limits.maxBytes else {
      throw YAMLError(message: "the document is larger than \(limits.maxBytes) bytes")
    }
    let text = try utf8(bytes)
    // Programs apply JSON under YAML's name, with surrogate pairs that YAML doesn't have.
    if let tree = try? JSONTape(text, limits: limits).root.tree(), tree.duplicates.isEmpty {
      return Document(value: withResolvedNumbers(tree.value))
    }
    guard directiveBytes(text) <= maxDirectiveBytes else {
      throw YAMLError(message: "error converting YAML to JSON: yaml: too many %TAG directives")
    }
    return try text.withUnsafeBufferPointer { text throws(YAMLError) in
      try YAMLReader.read(text, limits, isStrict: isStrict)
    }
  }

  /// The text in UTF-8, without a byte order mark. libyaml could convert it, but not before directives are counted.
  private static func utf8(_ bytes: [UInt8]) throws(YAMLError) -> [UInt8] {
    let isLittleEndian = bytes.starts(with: [0xFF, 0xFE])
    guard isLittleEndian || bytes.starts(with: [0xFE, 0xFF]) else {
      return bytes.starts(with: "\u{FEFF}".utf8) ? Array(bytes.dropFirst(3)) : bytes
    }
    let units = stride(from: 2, to: bytes.count - 1, by: 2).map { index in
      let unit = UInt16(bytes[index]) << 8 | UInt16(bytes[index + 1])
      return isLittleEndian ? unit.byteSwapped : unit
    }
    guard bytes.count.isMultiple(of: 2), let text = String(validating: units, as: UTF16.self) else {
      throw YAMLError(message: "error converting YAML to JSON: yaml: invalid UTF-16 text")
    }
    return Array(text.utf8)
  }

  /// For YAML `1.0` and `1e3` are integers.
  private static func withResolvedNumbers(_ value: JSONValue) -> JSONValue {
    switch value {
    case .number(let number): return YAMLScalar.resolve(number.text)
    case .array(let items): return .array(items.map(withResolvedNumbers))
    case .object(var members):
      members.edit { _, member in
        member = withResolvedNumbers(member)
        return true
      }
      return .object(members)
    default: return value
    }
  }

  /// Of lines that begin with `%TAG`. Some of YAML's line breaks lie beyond ASCII, and no directive does.
  private static func directiveBytes(_ text: [UInt8]) -> Int {
    text.split { $0 == 0x0A || $0 == 0x0D || $0 >= 0x80 }
      .reduce(0) { $0 + ($1.starts(with: "%TAG".utf8) ? $1.count : 0) }
  }
}
