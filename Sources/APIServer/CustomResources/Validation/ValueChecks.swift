internal import KubeObject
internal import Regex
internal import StringFormats

extension SchemaValidation {
  mutating func checkText(_ text: String, _ rules: SchemaConstraints) {
    checkTextRules(text, rules)
    if let format = rules.format {
      outcome.matches += 1
      if !format.accepts(text) {
        let message = "\(place) in body must be of type \(rules.formatName): \(goQuoted(text))"
        add { .typeInvalid($0, .string(text), message) }
      }
    }
  }

  /// The first rule that a text breaks is told alone.
  private mutating func checkTextRules(_ text: String, _ rules: SchemaConstraints) {
    let bytes = text.utf8.count
    if let max = rules.lengths.max, bytes > max, text.unicodeScalars.count > max {
      add { .tooLong($0, "", max) }
      return
    }
    if let min = rules.lengths.min, bytes < min || text.unicodeScalars.count < min {
      invalid(.string(text), "should be at least \(min) chars long")
      return
    }
    guard let rule = rules.pattern else { return }
    do throws(RegexError) {
      if try !rule.pattern.get().matches(text) { invalid(.string(text), "should match '\(rule.text)'") }
    } catch {
      invalid(.string(text), "should match '\(rule.text), but pattern is invalid: \(error)'")
    }
  }

  /// Integers are compared as such, with bounds without their fraction, as upstream does.
  mutating func checkNumber(_ number: JSONNumber, _ rules: SchemaConstraints) {
    let integer = number.int64
    let value = number.double ?? 0
    func shown(_ bound: Double) -> String {
      integer == nil ? GoText.float(bound) : String(Int64(clamping: bound))
    }
    if let factor = rules.multipleOf, factor > 0 {
      let isMultiple: Bool
      if let integer, factor >= 1 {
        isMultiple = integer % Int64(clamping: factor) == 0
      } else {
        isMultiple = Self.isWhole(value / factor)
      }
      if !isMultiple { invalid(.number(number), "should be a multiple of \(shown(factor))") }
    }
    func isLess(_ bound: Double, orEqual: Bool) -> Bool {
      if let integer {
        let bound = Int64(clamping: bound)
        return orEqual ? integer <= bound : integer < bound
      }
      return orEqual ? value <= bound : value < bound
    }
    if let bound = rules.minimum, isLess(bound.value, orEqual: bound.isExclusive) {
      let relation = bound.isExclusive ? "greater than" : "greater than or equal to"
      invalid(.number(number), "should be \(relation) \(shown(bound.value))")
    }
    if let bound = rules.maximum, !isLess(bound.value, orEqual: !bound.isExclusive) {
      let relation = bound.isExclusive ? "less than" : "less than or equal to"
      invalid(.number(number), "should be \(relation) \(shown(bound.value))")
    }
  }

  /// A null is never one of the values, even where they name it: so it is upstream.
  mutating func checkAllowed(_ value: JSONValue, _ rules: SchemaConstraints) {
    guard !rules.allowed.isEmpty else { return }
    if !value.isNull, rules.allowed.contains(where: { Self.isSame($0, value) }) { return }
    let names = rules.allowed.map { $0.string ?? GoText.json($0) }
    add { .notSupported($0, value, names) }
  }

  private static func isSame(_ one: JSONValue, _ other: JSONValue) -> Bool {
    if one == other { return true }
    guard let one = one.double, let other = other.double else { return false }
    return one == other
  }

  mutating func checkJunctors(_ value: JSONValue, _ old: Former, _ rules: SchemaConstraints) {
    if !rules.anyOf.isEmpty { checkAnyOf(value, old, rules.anyOf) }
    if !rules.oneOf.isEmpty { checkOneOf(value, old, rules.oneOf) }
    if !rules.allOf.isEmpty {
      var count = 0
      for node in rules.allOf {
        let result = separately(value, old, node)
        if result.errors.isEmpty { count += 1 }
        outcome.merge(result)
      }
      if count < rules.allOf.count {
        junctorFailed("must validate all the schemas (allOf)" + (count == 0 ? ". None validated" : ""))
      }
    }
    if let node = rules.not, separately(value, old, node).errors.isEmpty {
      junctorFailed("must not validate the schema (not)")
    }
  }

  private mutating func checkAnyOf(_ value: JSONValue, _ old: Former, _ nodes: [SchemaNode]) {
    var best: Outcome?
    for node in nodes {
      let result = separately(value, old, node)
      if result.errors.isEmpty {
        outcome.merge(result)
        return
      }
      if result.matches > best?.matches ?? -1 { best = result }
    }
    junctorFailed("must validate at least one schema (anyOf)")
    if let best { outcome.merge(best) }
  }

  private mutating func checkOneOf(_ value: JSONValue, _ old: Former, _ nodes: [SchemaNode]) {
    var best: Outcome?
    var valid: Outcome?
    var count = 0
    for node in nodes {
      let result = separately(value, old, node)
      if result.errors.isEmpty {
        count += 1
        if valid == nil { valid = result }
      } else if result.matches > best?.matches ?? -1 {
        best = result
      }
    }
    if count == 1, let valid {
      outcome.merge(valid)
      return
    }
    let found = count == 0 ? "Found none valid" : "Found \(count) valid alternatives"
    junctorFailed("must validate one and only one schema (oneOf). \(found)")
    if count == 0, let best { outcome.merge(best) }
  }

  private mutating func separately(_ value: JSONValue, _ old: Former, _ node: SchemaNode) -> Outcome {
    var result = Outcome()
    swap(&result, &outcome)
    check(value, old, node)
    swap(&result, &outcome)
    return result
  }
}

extension Int64 {
  /// Without its fraction; the nearest there is for what doesn't fit.
  fileprivate init(clamping value: Double) {
    self = Int64(exactly: value.rounded(.towardZero)) ?? (value < 0 ? .min : .max)
  }
}
