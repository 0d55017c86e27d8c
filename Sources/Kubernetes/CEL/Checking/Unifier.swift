/// Infers what type variables stand for.
struct Unifier {
  private var bindings: [String: CELType] = [:]
  /// The previous bindings of the current attempt, which a failure restores.
  private var trail: [(variable: String, previous: CELType?)] = []
  private var variableCount = 0
  /// The nodes that the current operation may still visit. It bounds both the time and the recursion.
  private var steps = 0
  /// Whether a type was too large to handle. What was inferred after that means nothing.
  private(set) var isOverflown = false

  mutating func newVariable() -> CELType {
    variableCount += 1
    return .parameter("_var\(variableCount - 1)")
  }

  /// The signature of an overload with new variables for its type parameters. The result comes last.
  mutating func instantiate(_ overload: Overload) -> [CELType] {
    var variables: [String: CELType] = [:]
    func renamed(_ type: CELType) -> CELType {
      guard case .parameter(let name) = type else { return type.mappingArguments(renamed) }
      let variable = variables[name] ?? newVariable()
      variables[name] = variable
      return variable
    }
    return (overload.parameters + [overload.result]).map(renamed)
  }

  /// Makes each pair of types agree, or changes nothing and returns false.
  mutating func unify(_ left: some Collection<CELType>, _ right: some Collection<CELType>) -> Bool {
    trail.removeAll(keepingCapacity: true)
    for (one, other) in zip(left, right) {
      steps = 2 * Limits.typeSize
      if agrees(one, other) { continue }
      for (variable, previous) in trail.reversed() { bindings[variable] = previous }
      return false
    }
    return true
  }

  mutating func unify(_ one: CELType, _ other: CELType) -> Bool { unify([one], [other]) }

  /// Replaces the variables that are bound. In a final type, the others become `dyn`.
  mutating func resolve(_ type: CELType, isFinal: Bool = false) -> CELType {
    steps = Limits.typeSize
    return substituted(type, isFinal)
  }

  private mutating func step() -> Bool {
    steps -= 1
    if steps < 0 { isOverflown = true }
    return !isOverflown
  }

  /// Follows variables that are bound to variables, and shortens the way for the next time.
  private mutating func representative(_ type: CELType) -> CELType {
    var last = type
    var passed: [String] = []
    while case .parameter(let name) = last, case .parameter(let next)? = bindings[name] {
      passed.append(name)
      last = .parameter(next)
    }
    for name in passed.dropLast() { bind(name, to: last) }
    return last
  }

  private mutating func bind(_ variable: String, to type: CELType) {
    trail.append((variable, bindings.updateValue(type, forKey: variable)))
  }

  private mutating func substituted(_ type: CELType, _ isFinal: Bool) -> CELType {
    guard step() else { return .error }
    var type = representative(type)
    if case .parameter(let name) = type { type = bindings[name] ?? (isFinal ? .dyn : type) }
    return type.mappingArguments { substituted($0, isFinal) }
  }

  private mutating func agrees(_ one: CELType, _ other: CELType) -> Bool {
    guard step() else { return true }
    let (one, other) = (representative(one), representative(other))
    if case .parameter(let name) = other { return agrees(one, withVariable: name) }
    if case .parameter(let name) = one { return agrees(other, withVariable: name) }
    switch (one, other) {
    case (.dyn, _), (_, .dyn), (.error, _), (_, .error), (.type, .type): return true
    case (.null, let type), (let type, .null): return type.isNullable
    default:
      return one.hasConstructor(of: other)
        && zip(one.arguments, other.arguments).allSatisfy { agrees($0, $1) }
    }
  }

  /// A variable that is bound already is widened, so `[1] + [dyn(2)]` is a `list(dyn)`.
  private mutating func agrees(_ type: CELType, withVariable name: String) -> Bool {
    if type == .parameter(name) { return true }
    guard let bound = bindings[name] else {
      if occurs(name, in: type) { return false }
      bind(name, to: type)
      return true
    }
    guard agrees(type, bound) else { return false }
    if type.isAsGeneral(as: bound), !occurs(name, in: type) { bind(name, to: type) }
    return true
  }

  private mutating func occurs(_ name: String, in type: CELType) -> Bool {
    guard step() else { return true }
    var type = type
    while case .parameter(let other) = type {
      if other == name { return true }
      guard let bound = bindings[other] else { return false }
      type = bound
    }
    return type.arguments.contains { occurs(name, in: $0) }
  }
}

extension CELType {
  /// Whether every value of `other` is one of this type. The two agree.
  func isAsGeneral(as other: CELType) -> Bool {
    switch (self, other) {
    case (.dyn, _), (.parameter, _), (.type, .type): true
    default:
      hasConstructor(of: other) && zip(arguments, other.arguments).allSatisfy { $0.isAsGeneral(as: $1) }
    }
  }

  fileprivate var isNullable: Bool {
    switch self {
    case .null, .opaque, .object, .timestamp, .duration: true
    default: false
    }
  }

  fileprivate func hasConstructor(of other: CELType) -> Bool {
    name == other.name && arguments.count == other.arguments.count
  }

  fileprivate func mappingArguments(_ transform: (CELType) -> CELType) -> CELType {
    switch self {
    case .list(let element): .list(transform(element))
    case .map(let key, let value): .map(transform(key), transform(value))
    case .type(let type?): .type(transform(type))
    case .opaque(let name, let arguments): .opaque(name, arguments.map(transform))
    default: self
    }
  }
}
