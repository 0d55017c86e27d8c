internal import KubeObject

/// One of the five fields of a schedule. The error messages are those that Kubernetes returns.
struct CronField {
  /// The values that a field selects.
  struct Selection {
    fileprivate var bits: UInt64 = 0
    /// Whether it has a `*` without a step, which decides how the two day fields combine.
    fileprivate(set) var isWildcard = false

    func contains(_ value: Int64) -> Bool { bits >> UInt64(value) & 1 == 1 }
  }

  static let minute = CronField(range: 0...59)
  static let hour = CronField(range: 0...23)
  static let dayOfMonth = CronField(range: 1...31)
  static let month = CronField(
    range: 1...12,
    names: ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"])
  static let dayOfWeek = CronField(range: 0...6, names: ["sun", "mon", "tue", "wed", "thu", "fri", "sat"])

  let range: ClosedRange<Int>
  /// The names of the values, from the lowest on.
  var names: [String] = []

  func parse(_ text: Substring) throws(CronError) -> Selection {
    var selection = Selection()
    for item in text.split(separator: ",") { try add(item, to: &selection) }
    return selection
  }

  /// Adds `*`, `N` or `N-M`, each with an optional `/STEP`.
  private func add(_ item: Substring, to selection: inout Selection) throws(CronError) {
    func failure(_ problem: String) -> CronError { CronError("\(problem): \(shortened(String(item)))") }
    let halves = item.split(separator: "/", omittingEmptySubsequences: false)
    let ends = halves[0].split(separator: "-", omittingEmptySubsequences: false)
    let isWildcard = ends[0] == "*" || ends[0] == "?"
    var (first, last) = (range.lowerBound, range.upperBound)
    if !isWildcard {
      first = try value(ends[0])
      guard ends.count <= 2 else { throw failure("too many hyphens") }
      // `N/STEP` runs to the end of the field's range.
      if ends.count == 2 { last = try value(ends[1]) } else if halves.count == 1 { last = first }
    }
    guard halves.count <= 2 else { throw failure("too many slashes") }
    let step = halves.count == 2 ? try Self.number(halves[1]) : 1
    guard first >= range.lowerBound else {
      throw failure("beginning of range (\(first)) below minimum (\(range.lowerBound))")
    }
    guard last <= range.upperBound else {
      throw failure("end of range (\(last)) above maximum (\(range.upperBound))")
    }
    guard first <= last else { throw failure("beginning of range (\(first)) beyond end of range (\(last))") }
    guard step > 0 else { throw failure("step of range should be a positive number") }
    for value in first...last where (value - first).isMultiple(of: step) { selection.bits |= 1 << value }
    if isWildcard, step == 1 { selection.isWildcard = true }
  }

  private func value(_ text: Substring) throws(CronError) -> Int {
    if let index = names.firstIndex(of: text.lowercased()) { return range.lowerBound + index }
    return try Self.number(text)
  }

  private static func number(_ text: Substring) throws(CronError) -> Int {
    let shown = shortened(String(text))
    guard let number = Int(text) else {
      throw CronError("failed to parse int from \(shown): strconv.Atoi: parsing \"\(shown)\": invalid syntax")
    }
    guard number >= 0 else { throw CronError("negative number (\(number)) not allowed: \(shown)") }
    return number
  }
}
