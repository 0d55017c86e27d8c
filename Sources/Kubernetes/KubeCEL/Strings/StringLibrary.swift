internal import CEL

/// cel-go's strings extension in version 2, without `format`. Positions count code points.
enum StringLibrary {
  static let functions: [Function] = [
    .member("charAt", [.string, .int], .string, charAt),
    .member("indexOf", [.string, .string], .int, cost: RuntimeCost.deepTraversal, indexOf),
    .member("indexOf", [.string, .string, .int], .int, indexOf),
    .member("lastIndexOf", [.string, .string], .int, cost: RuntimeCost.deepTraversal, lastIndexOf),
    .member("lastIndexOf", [.string, .string, .int], .int, lastIndexOf),
    caseConversion("lowerAscii", firstLetter: "A"),
    caseConversion("upperAscii", firstLetter: "a"),
    .member("replace", [.string, .string, .string], .string, cost: RuntimeCost.rewrite, replace),
    .member("replace", [.string, .string, .string, .int], .string, replace),
    .member("split", [.string, .string], .list(.string), cost: RuntimeCost.rewrite, split),
    .member("split", [.string, .string, .int], .list(.string), split),
    .member("substring", [.string, .int], .string, cost: RuntimeCost.traversal, substring),
    .member("substring", [.string, .int, .int], .string, substring),
    .member("trim", [.string], .string, cost: RuntimeCost.traversal, trim),
    .member("join", [.list(.string)], .string, cost: joinCost, join),
    .member("join", [.list(.string), .string], .string, join),
    .global("strings.quote", [.string], .string, cost: RuntimeCost.traversal, quote),
  ]

  private static let joinCost: Overload.Cost = { _, result in
    Overload.traversalCost(2 * (result?.costSize ?? 1))
  }

  private static func outOfRange(_ position: Int64) -> EvaluationError {
    .failed("index out of range: \(position)")
  }

  private static func index(_ position: Int64, in text: String) throws(EvaluationError) -> String.Index {
    guard position >= 0,
      let index = text.unicodeScalars.index(
        text.startIndex, offsetBy: Int(position), limitedBy: text.endIndex)
    else { throw outOfRange(position) }
    return index
  }

  private static func charAt(_ call: Arguments) throws(EvaluationError) -> CELValue {
    let (text, position) = (try call.string(0), try call.int(1))
    let start = try index(position, in: text)
    return .string(String(text.unicodeScalars[start...].prefix(1)))
  }

  private static func substring(_ call: Arguments) throws(EvaluationError) -> CELValue {
    let (text, start) = (try call.string(0), try call.int(1))
    let end = call.count > 2 ? try call.int(2) : nil
    if let end, start > end { throw .failed("invalid substring range. start: \(start), end: \(end)") }
    let rest = text.unicodeScalars[try index(start, in: text)...]
    guard let end else { return .string(String(rest)) }
    return .string(String(rest[..<(try index(end, in: text))]))
  }

  private static func indexOf(_ call: Arguments) throws(EvaluationError) -> CELValue {
    let offset = call.count > 2 ? try call.int(2) : 0
    return try position(call, offset: offset) { $0.first { $0 >= offset } }
  }

  private static func lastIndexOf(_ call: Arguments) throws(EvaluationError) -> CELValue {
    let length = Int64(call[0].costSize)
    let offset = call.count > 2 ? try call.int(2) : length
    return try position(call, offset: offset) {
      call.count > 2 && offset >= length ? nil : $0.last { $0 <= offset }
    }
  }

  /// The position that `choose` picks among all at which the second argument occurs in the first.
  private static func position(_ call: Arguments, offset: Int64, choose: ([Int]) -> Int?)
    throws(EvaluationError)
    -> CELValue
  {
    try call.addWork(Int(call[0].costSize))
    let (text, part) = (Array(try call.string(0).utf8), Array(try call.string(1).utf8))
    if part.isEmpty { return .int(offset) }
    if offset < 0 { throw outOfRange(offset) }
    var (counted, codePoints) = (0, 0)
    let positions: [Int] = text.occurrences(of: part, overlapping: true).map { start in
      codePoints += text[counted..<start].count { !UTF8.isContinuation($0) }
      counted = start
      return codePoints
    }
    return .int(Int64(choose(positions) ?? -1))
  }

  private static func caseConversion(_ name: String, firstLetter: Unicode.Scalar) -> Function {
    let first = UInt8(ascii: firstLetter)
    return .member(name, [.string], .string, cost: RuntimeCost.traversal) { call throws(EvaluationError) in
      .string(utf8: try call.string(0).utf8.map { $0 &- first < 26 ? $0 ^ 0x20 : $0 })
    }
  }

  /// The parts of `text` between the first `limit` separators. An empty separator is at both ends and between all code
  /// points.
  private static func parts(of text: [UInt8], between separator: [UInt8], limit: Int) -> [ArraySlice<UInt8>] {
    let positions =
      separator.isEmpty
      ? text.indices.filter { !UTF8.isContinuation(text[$0]) } + [text.count]
      : text.occurrences(of: separator, overlapping: false)
    var parts: [ArraySlice<UInt8>] = []
    var start = 0
    for position in positions.prefix(limit) {
      parts.append(text[start..<position])
      start = position + separator.count
    }
    parts.append(text[start...])
    return parts
  }

  private static func replace(_ call: Arguments) throws(EvaluationError) -> CELValue {
    try call.addWorkOfCutting()
    let (text, old, new) = (
      Array(try call.string(0).utf8), Array(try call.string(1).utf8), try call.string(2).utf8
    )
    let kept = parts(of: text, between: old, limit: try call.limit(3))
    try call.addWork(bytes: (kept.count - 1) * new.count)
    return .string(utf8: Array(kept.joined(separator: new)))
  }

  private static func split(_ call: Arguments) throws(EvaluationError) -> CELValue {
    try call.addWorkOfCutting()
    let (text, separator, limit) = (
      Array(try call.string(0).utf8), Array(try call.string(1).utf8), try call.limit(2)
    )
    if limit == 0 { return .strings([]) }
    var found = parts(of: text, between: separator, limit: separator.isEmpty ? limit : limit - 1)
    if separator.isEmpty { found.removeAll(where: \.isEmpty) }
    return .list(found.map { CELValue.string(utf8: $0) })
  }

  private static func trim(_ call: Arguments) throws(EvaluationError) -> CELValue {
    .string(try call.string(0).withoutOuterSpace)
  }

  private static func join(_ call: Arguments) throws(EvaluationError) -> CELValue {
    let separator = call.count > 1 ? try call.string(1) : ""
    var parts: [String] = []
    for element in try call.elements(0) {
      guard let part = element.string else { throw .failed("join: invalid input: \(element)") }
      try call.addWork(bytes: part.utf8.count + separator.utf8.count)
      parts.append(part)
    }
    return .string(parts.joined(separator: separator))
  }

  private static func quote(_ call: Arguments) throws(EvaluationError) -> CELValue {
    let controls = Array("abtnvfr".utf8)
    var quoted = Array("\"".utf8)
    for byte in try call.string(0).utf8 {
      let isControl = (7...13).contains(byte)
      if isControl || byte == UInt8(ascii: "\\") || byte == UInt8(ascii: "\"") {
        quoted.append(UInt8(ascii: "\\"))
      }
      quoted.append(isControl ? controls[Int(byte) - 7] : byte)
    }
    return .string(utf8: quoted + "\"".utf8)
  }
}

extension Arguments {
  /// Each character of the receiver may become a part, and the cost is charged only after the call.
  fileprivate func addWorkOfCutting() throws(EvaluationError) { try addWork(3 * Int(self[0].costSize)) }

  /// An optional limit on a count. A negative one means none.
  func limit(_ index: Int) throws(EvaluationError) -> Int {
    let limit = count > index ? try int(index) : -1
    return limit < 0 ? .max : Int(limit)
  }
}

extension [UInt8] {
  /// Where a part that is not empty begins.
  fileprivate func occurrences(of part: [UInt8], overlapping: Bool) -> [Int] {
    var offsets: [Int] = []
    withUnsafeBufferPointer { text in
      part.withUnsafeBufferPointer { part in
        TextSearch.occurrences(of: part, in: text) { offset in
          if overlapping || offset >= (offsets.last ?? -part.count) + part.count { offsets.append(offset) }
          return true
        }
      }
    }
    return offsets
  }
}
