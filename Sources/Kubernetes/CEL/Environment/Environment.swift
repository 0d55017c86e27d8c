internal import TimeZones

/// What an expression may use. It is a value, and extending it with variables is cheap.
package struct Environment: Sendable {
  package struct Variable: Sendable {
    package let name: String
    package let type: CELType

    package init(_ name: String, _ type: CELType) {
      self.name = name
      self.type = type
    }
  }

  /// Finds errors in an expression that has passed the checker.
  package typealias Validator = @Sendable (CheckedExpression) -> [Issue]
  /// Finds the type that a name stands for, for `Name{field: value}` and for `type(x) == Name`.
  package typealias TypeResolver = @Sendable (_ name: String) -> CELType?

  /// A variable's index is its slot in an `Activation`. It hides earlier variables of its name.
  package private(set) var variables: [Variable] = []
  package private(set) var functions: [String: Function] = [:]
  private(set) var macros: [String: [Macro]] = [:]
  private(set) var validators: [Validator] = []
  private(set) var typeResolvers: [TypeResolver] = []
  /// Whether the elements of a list literal, and the keys and the values of a map literal, must have one type.
  package var requiresHomogeneousLiterals = false

  /// CEL's standard functions and macros, optionals, two-variable comprehensions, and comparisons across numeric types.
  package static let standard = Environment().extended(
    functions: Operators.all + Conversions.all + TextFunctions.all + OptionalFunctions.all
      + TimeFunctions.all(zones: { TimeZoneDatabase() }),
    macros: StandardMacros.all)

  /// A function whose name exists adds its overloads to it. `types` may be named in expressions.
  package func extended(
    variables: [Variable] = [], functions: [Function] = [], macros: [Macro] = [], types: [CELType] = [],
    typeResolver: TypeResolver? = nil, validators: [Validator] = []
  ) -> Environment {
    var result = self
    result.variables += variables
    result.validators += validators
    for function in functions {
      var merged = result.functions[function.name] ?? Function(function.name, [])
      merged.overloads += function.overloads
      merged.cost = function.cost ?? merged.cost
      result.functions[function.name] = merged
    }
    for macro in macros { result.macros[macro.name, default: []].append(macro) }
    if !types.isEmpty { result.typeResolvers.append { name in types.first { $0.name == name } } }
    if let typeResolver { result.typeResolvers.append(typeResolver) }
    return result
  }

  package func slot(of name: String) -> Int? { variables.lastIndex { $0.name == name } }

  func replacing(_ functions: [Function]) -> Environment {
    var result = self
    for function in functions { result.functions[function.name] = function }
    return result
  }

  func type(named name: String) -> CELType? {
    CELType.predeclared[name] ?? typeResolvers.reversed().lazy.compactMap { $0(name) }.first
  }

  /// Parses, checks and validates an expression.
  package func check(_ source: String) throws(CompileError) -> CheckedExpression {
    try check(source, checksTypes: true)
  }

  /// Kubernetes always checks types. Without the check, which CEL's conformance cases need, everything is `dyn`.
  package func compile(_ source: String, checksTypes: Bool = true) throws(CompileError) -> Program {
    let checked = try check(source, checksTypes: checksTypes)
    do {
      return try Planner.plan(checked, in: self)
    } catch {
      throw CompileError(
        stage: .instantiation, issues: [Issue(error.description, offset: nil)], source: source)
    }
  }

  private func check(_ source: String, checksTypes: Bool) throws(CompileError) -> CheckedExpression {
    let tree: Expression
    do {
      tree = try Parser.parse(source, macros: macros)
    } catch {
      throw CompileError(stage: .syntax, issues: [error], source: source)
    }
    var (checked, issues) = Checker.check(tree, in: self, checksTypes: checksTypes)
    if issues.isEmpty, checksTypes {
      issues =
        (requiresHomogeneousLiterals ? checked.heterogeneousLiterals : [])
        + validators.flatMap { $0(checked) }
    }
    guard issues.isEmpty else {
      throw CompileError(stage: .check, issues: Array(issues.prefix(Limits.issues)), source: source)
    }
    return checked
  }
}
