internal import CEL
internal import KubeCEL
internal import KubeObject

/// One walk through a value and its schema that evaluates the rules. The messages are kube-apiserver's.
struct RuleEvaluation {
  private enum Step {
    case field(String)
    case key(String)
    case index(Int)
  }

  private static let maxFailures = 10_000
  private static let noFurther = "no further validation rules will be run"

  private(set) var budget: CostBudget
  /// Whether a cost limit was exceeded.
  private(set) var isStopped = false
  private let base: FieldPath?
  private let ratchets: Bool
  private var steps: [Step] = []
  private var failures: [(error: FieldError, isRatcheted: Bool)] = []
  /// The indexes of the failures that the nearest value around them with an old value has yet to decide.
  private var undecided: [Int] = []

  /// - base: the path of the value; nil for a whole object.
  /// - ratchets: whether a failure in an unchanged value is only a warning (KEP-4008).
  init(at base: FieldPath?, ratchets: Bool, budget: CostBudget = CostBudget()) {
    self.base = base
    self.ratchets = ratchets
    self.budget = budget
  }

  var errors: [FieldError] { failures.filter { !$0.isRatcheted }.map(\.error) }
  var warnings: [String] { failures.filter(\.isRatcheted).map(\.error.message) }

  mutating func visit(_ value: JSONValue, old: JSONValue?, _ node: RuleNode) {
    guard !isStopped, !value.isNull else { return }
    let outer = undecided.count
    for rule in node.rules where !isStopped { evaluate(rule, value, old?.isNull == false ? old : nil, node) }
    if case .object(let fields) = value { visit(fields, old: old, node) }
    if case .array(let elements) = value, let inner = node.items, inner.hasRules {
      let before = OldElements(old, node)
      for (index, element) in elements.enumerated() {
        descend(.index(index), element, before[element], inner)
      }
    }
    guard undecided.count > outer, let old else { return }
    if node.isUnchanged(value, from: old) {
      for index in undecided[outer...] { failures[index].isRatcheted = true }
    }
    undecided.removeSubrange(outer...)
  }

  private mutating func visit(_ fields: JSONObject, old: JSONValue?, _ node: RuleNode) {
    for (name, inner) in node.propertiesWithRules {
      if let field = fields[name] { descend(.field(name), field, old?[name], inner) }
    }
    guard let inner = node.additional, inner.hasRules else { return }
    for (name, field) in fields { descend(.key(name), field, old?[name], inner) }
  }

  private mutating func descend(_ step: Step, _ value: JSONValue, _ old: JSONValue?, _ node: RuleNode) {
    steps.append(step)
    visit(value, old: old, node)
    steps.removeLast()
  }

  private mutating func evaluate(
    _ rule: CompiledRule, _ value: JSONValue, _ old: JSONValue?, _ node: RuleNode
  ) {
    let program: Program
    switch rule.program {
    case .success(let compiled): program = compiled
    case .failure(let failure): return add(node, "rule compile error: " + failure.message)
    }
    let isOptional = rule.source.optionalOldSelf == true
    if rule.usesOldSelf, old == nil, !isOptional { return }
    var activation = Activation()
    do throws(EvaluationError) {
      var oldSelf: CELValue?
      if rule.usesOldSelf || rule.messageProgram != nil, let old {
        oldSelf = try CELValue(old, as: node.type)
      }
      activation.values = [
        try CELValue(value, as: node.type), isOptional ? CELValue.optional(oldSelf) : oldSelf,
      ]
      let result = try program.evaluate(activation, budget: &budget)
      if budget.isExceeded { return stopForBudget(node) }
      if result.bool != true { fail(rule, value, node, activation) }
    } catch {
      budget.isExceeded ? stopForBudget(node) : add(node, error, in: rule.source)
    }
  }

  private mutating func stopForBudget(_ node: RuleNode) {
    isStopped = true
    add(node, "validation failed due to running out of cost budget, " + Self.noFurther)
  }

  private mutating func add(_ node: RuleNode, _ error: EvaluationError, in rule: Rule) {
    if case .costLimit = error {
      isStopped = true
      add(node, "'\(error)': \(Self.noFurther) due to call cost exceeds limit for rule: \(rule.title)")
    } else if error.description.hasPrefix("no such overload") {
      let problem = "call arguments did not match a supported operator, function or macro signature"
      add(node, "'\(error)': \(problem) for rule: \(rule.title)")
    } else {
      add(node, "\(error) evaluating rule: \(rule.title)")
    }
  }

  /// Records that a rule is false.
  private mutating func fail(
    _ rule: CompiledRule, _ value: JSONValue, _ node: RuleNode, _ activation: Activation
  ) {
    var message = rule.source.failureMessage
    if case .success(let program)? = rule.messageProgram {
      do throws(EvaluationError) {
        let text = try program.evaluate(activation, budget: &budget).string?.withoutOuterSpace ?? ""
        if !text.isEmpty, text.utf8.count <= KubeLimits.messageBytes, !text.utf8.contains(0x0A) {
          message = text
        }
      } catch .costLimit {
        isStopped = true
        let source = goQuoted(rule.source.messageExpression)
        message = "\(Self.noFurther) due to call cost exceeds limit for messageExpression: \(source)"
      } catch {
        // The rule's own message stands in.
      }
      if budget.isExceeded {
        isStopped = true
        message = "messageExpression evaluation failed due to running out of cost budget, " + Self.noFurther
      }
    }
    // The rules that were not run might have failed, so a stop is never ratcheted.
    if isStopped { return add(node, message, below: rule.fieldPath) }
    let kind = rule.source.errorKind
    let shown: JSONValue? = node.typeName == "object" || node.typeName == "array" ? nil : value
    let error = FieldError(kind, path(below: rule.fieldPath), shown, kind == .duplicate ? "" : message)
    add(error, mayRatchet: ratchets && !rule.usesOldSelf)
  }

  private mutating func add(_ node: RuleNode, _ problem: String, below: String? = nil) {
    add(.invalid(path(below: below), .string(node.typeName), problem), mayRatchet: false)
  }

  private mutating func add(_ error: FieldError, mayRatchet: Bool) {
    guard failures.count < Self.maxFailures else {
      // Dropping the rest might let an invalid object pass, if all before it were ratcheted.
      isStopped = true
      return failures.append((error, false))
    }
    if mayRatchet { undecided.append(failures.count) }
    failures.append((error, false))
  }

  private func path(below: String?) -> FieldPath {
    guard base != nil || below != nil || !steps.isEmpty else { return FieldPath("<nil>") }
    var path = base ?? FieldPath("")
    for step in steps {
      switch step {
      case .field(let name): path = path.child(name)
      case .key(let name): path = path.key(name)
      case .index(let index): path = path.index(index)
      }
    }
    return below.map { path.child($0) } ?? path
  }
}
