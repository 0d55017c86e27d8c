internal import KubeObject
internal import ValidationCore

/// Lets an object that was stored under laxer rules keep what is invalid by now, so that it can still be scaled,
/// get a new image or lose a finalizer.
enum Ratcheting {
  /// Returns the errors of an update without those that the stored object has already.
  /// - existing: The errors of an update from `old` to itself.
  static func newErrors(_ errors: [FieldError], existing: [FieldError], new: JSONValue, old: JSONValue)
    -> [FieldError]
  {
    guard !existing.isEmpty else { return errors }
    let storedValues = Set(existing.compactMap(invalidValue))
    let storedErrors = Set(existing.map { ExactText("\($0)") })
    // Thousands of errors may lie in one large part.
    var isUnchanged: [[Substring]: Bool] = [:]
    return errors.filter { error in
      if invalidValue(error).map(storedValues.contains) == true { return false }
      guard storedErrors.contains(ExactText("\(error)")), let part = part(at: error.path, new, old) else {
        return true
      }
      let isKept = isUnchanged[part.steps] ?? (part.new == part.old)
      isUnchanged[part.steps] = isKept
      return !isKept
    }
  }

  /// Identifies an invalid value of a field, wherever it stands in its lists. Returns nil for other errors.
  private static func invalidValue(_ error: FieldError) -> ExactText? {
    let path = error.path.description
    guard case .invalid = error.kind, path != "spec" else { return nil }
    return ExactText(path.filter { !$0.isNumber } + ": " + error.body)
  }

  /// Returns the innermost values on the path that either object has, or nil unless the path leads into a spec or a
  /// template. A path may name a missing field, or one that exists only in messages.
  private static func part(at path: FieldPath, _ new: JSONValue, _ old: JSONValue)
    -> (steps: [Substring], new: JSONValue?, old: JSONValue?)?
  {
    let steps = path.description.split { $0 == "." || $0 == "[" || $0 == "]" }
    guard steps.count > 1, steps[0] == "spec" || steps[0] == "template" else { return nil }
    var part: (steps: [Substring], new: JSONValue?, old: JSONValue?) = ([], new, old)
    for step in steps {
      let inner = (new: child(step, of: part.new), old: child(step, of: part.old))
      if case (.none, .none) = inner { break }
      part = (part.steps + [step], inner.new, inner.old)
    }
    return part
  }

  private static func child(_ step: Substring, of value: JSONValue?) -> JSONValue? {
    guard let items = value?.array else { return value?[String(step)] }
    guard let index = Int(step), items.indices.contains(index) else { return .none }
    return items[index]
  }
}
