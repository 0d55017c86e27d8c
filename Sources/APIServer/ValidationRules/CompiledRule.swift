internal import CEL
internal import KubeCEL
internal import KubeObject

/// A rule, compiled for the type of `self`. Its variables are `self` and `oldSelf`, in this order.
struct CompiledRule: Sendable {
  struct Failure: Error {
    let message: String
  }

  let source: Rule
  let program: Result<Program, Failure>
  /// Nil if the rule has no `messageExpression`.
  let messageProgram: Result<Program, Failure>?
  /// Whether it is a transition rule.
  let usesOldSelf: Bool
  /// The valid `fieldPath` as errors show it; nil if there is none.
  let fieldPath: String?

  init(_ rule: Rule, _ type: DeclaredType?, _ schema: JSONValue) {
    source = rule
    fieldPath = RuleFieldPath.normalized(rule.fieldPath, in: schema)
    guard let type = type?.type else {
      program = .failure(Failure(message: "unable to convert structural schema to CEL declarations"))
      (messageProgram, usesOldSelf) = (nil, false)
      return
    }
    let environment = KubeEnvironment.base.extended(variables: [
      Environment.Variable("self", type),
      Environment.Variable("oldSelf", rule.optionalOldSelf == true ? .optional(type) : type),
    ])
    program = Self.compile(rule.expression, isMessage: false, environment)
    messageProgram =
      rule.messageExpression.isEmpty
      ? nil : Self.compile(rule.messageExpression, isMessage: true, environment)
    usesOldSelf = (try? program.get())?.checked.usedVariables.contains("oldSelf") ?? false
  }

  private static func compile(_ text: String, isMessage: Bool, _ environment: Environment) -> Result<
    Program, Failure
  > {
    let message: String
    do throws(CompileError) {
      let program = try environment.compile(text)
      if program.resultType == (isMessage ? .string : .bool) { return .success(program) }
      message =
        isMessage ? "messageExpression must evaluate to a string" : "cel expression must evaluate to a bool"
    } catch  where error.stage == .instantiation {
      message = "\(isMessage ? "messageExpression" : "program") instantiation failed: \(error)"
    } catch {
      message = "\(isMessage ? "messageExpression " : "")compilation failed: \(error)"
    }
    return .failure(Failure(message: message))
  }
}
