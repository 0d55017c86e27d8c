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

  private static let attribute = DeclaredType(.dyn, maxElements: 64)
  private static let device = DeclaredType.object(
    "kubernetes.DRADevice",
    [
      ObjectType.Field("driver", DeclaredType(.string, maxElements: 63)),
      ObjectType.Field("allowMultipleAllocations", DeclaredType(.bool, maxElements: 1)),
      ObjectType.Field("attributes", byDomainAndName(attribute)),
      ObjectType.Field("capacity", byDomainAndName(DeclaredType(KubeEnvironment.quantityType))),
    ])

  private static let environment = KubeEnvironment.base.extended(
    variables: [Environment.Variable("device", device.type)], macros: [bind])

  /// `cel.bind(name, value, body)`.
  private static let bind = Macro("bind", argumentCount: 3) { builder, target, arguments throws(Issue) in
    guard target?.identifier == "cel" else { return nil }
    guard let name = arguments[0].identifier else {
      throw Issue("cel.bind() variable names must be simple identifiers", at: arguments[0])
    }
    return builder.bind(name, to: arguments[1], in: arguments[2])
  }

  static func check(_ source: String, _ path: FieldPath, _ errors: inout FieldErrors) {
    guard source.utf8.count <= maxBytes else { return Checks.maxLength(source, maxBytes, path, &errors) }
    let expression: CheckedExpression
    do {
      expression = try environment.check(source)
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

  private static func byDomainAndName(_ value: DeclaredType) -> DeclaredType {
    let byName = DeclaredType.map(DeclaredType(.string, maxElements: 32), value, maxElements: 32)
    return .map(DeclaredType(.string, maxElements: 63), byName, maxElements: 32)
  }

  private static func maxSize(at path: [String]) -> UInt64? {
    guard path.first == "device" else { return nil }
    // An attribute may be read like a field, as in `device.attributes["example.com"].model`.
    let isAttribute = path.count == 4 && path[1] == "attributes" && path[2] == "@values"
    return device.maxSize(at: path.dropFirst()) ?? (isAttribute ? UInt64(attribute.maxElements) : nil)
  }
}
