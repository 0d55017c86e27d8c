internal import CEL
internal import CELCost
internal import KubeCEL
internal import KubeObject
internal import Regex
internal import ValidationCore

/// Checks the CEL expressions that select devices (KEP-4381).
///
/// They are not compiled to programs: nothing here runs them, and any user could send thousands of patterns that are
/// slow to compile.
enum DeviceSelectorValidation {
  private static let maxBytes = 10 * 1024
  private static let maxCost: UInt64 = 1_000_000

  static func check(_ source: String, _ path: FieldPath, _ errors: inout FieldErrors) {
    guard source.utf8.count <= maxBytes else { return Checks.maxLength(source, maxBytes, path, &errors) }
    let expression: CheckedExpression
    do {
      expression = try DeviceEnvironment.environment.check(source)
    } catch {
      return errors.invalid(path, .string(source), "compilation failed: \(error)")
    }
    let type = expression.resultType
    if type != .bool, type != .dyn {
      errors.invalid(path, .string(source), "must evaluate to bool or the unknown type, not \(type)")
    } else if let error = expression.root.descendants.compactMap(patternError).first {
      errors.invalid(path, .string(source), "program instantiation failed: \(error)")
    } else if CostEstimate.maximum(of: expression, sizes: maxSize) > maxCost {
      errors.forbidden(path, "too complex, exceeds cost limit")
    }
  }

  private static func patternError(_ node: Expression) -> RegexError? {
    guard let call = node.call, ["find", "findAll", "matches"].contains(call.function) else { return nil }
    return call.operands[1].literal?.string.flatMap(RegularExpression.syntaxError)
  }

  private static func maxSize(at path: [String]) -> UInt64? {
    guard path.first == "device" else { return nil }
    let (device, attribute) = (DeviceEnvironment.device, DeviceEnvironment.attribute)
    // An attribute may be read like a field, as in `device.attributes["example.com"].model`.
    let isAttribute = path.count == 4 && path[1] == "attributes" && path[2] == "@values"
    return device.maxSize(at: path.dropFirst()) ?? (isAttribute ? UInt64(attribute.maxElements) : nil)
  }
}
