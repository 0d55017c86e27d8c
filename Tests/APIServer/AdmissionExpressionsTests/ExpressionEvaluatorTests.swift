import AdmissionExpressions
import CEL
import KubeAccess
import KubeObject
import Testing

/// It allows `get`, and fails for `watch`.
private struct Readers: Authorizer {
  func authorize(_ attributes: RequestAttributes) throws(APIStatus) -> Decision {
    if attributes.verb == "watch" { throw .internalError("down") }
    return attributes.verb == "get" ? .allow(attributes.user.name) : .noOpinion("")
  }
}

private func inputs() -> ExpressionInputs {
  ExpressionInputs(
    object: ["size": 1], oldObject: nil,
    attributes: RequestAttributes(user: UserInfo(name: "ann"), verb: "create"), request: { [:] })
}

struct ExpressionEvaluatorTests {
  /// Evaluates the last source. Those before it are the variables `v0`, `v1` and so on.
  private func result(_ sources: [String], budget: UInt64? = nil) async -> String {
    var compiler = AdmissionCompiler()
    for (index, source) in sources.dropLast().enumerated() { compiler.addVariable("v\(index)", source) }
    var evaluator = ExpressionEvaluator(
      inputs(), variables: compiler.variables, authorizer: Readers(), budget: budget)
    switch await evaluator.evaluate(compiler.compile(sources[sources.count - 1], as: .variable)) {
    case .success(let value): return value.description
    case .failure(let error): return error.description
    }
  }

  private static let cases: [([String], String)] = [
    (["object.missing", "object.size + 1", "variables.v1"], "2"),
    (["object.missing", "variables.v0 == 1 || true"], "true"),
    (["1 +", "variables.v0"], #"composited variable "v0" fails to compile"#),
    (["dyn(1)", "dyn(variables).v1", "variables.v1"], "no such key: v1"),
    (["authorizer.group('').resource('pods')", "variables.v0.check('get').reason()"], "ann"),
    (["authorizer.serviceAccount('a', 'b').path('/').check('get').reason()"], "system:serviceaccount:a:b"),
    (["authorizer.requestResource.check('watch').error()"], "down"),
    (["['a', 'b', 'c'].exists(v, authorizer.path('/').check(v).allowed())"], "cost limit exceeded"),
  ]

  @Test(arguments: cases) func evaluates(sources: [String], expected: String) async {
    let found = await result(sources)
    #expect(found.firstRange(of: expected) != nil, "\(found)")
  }

  @Test func aChainOfVariablesIsEvaluatedOnceAndCharged() async {
    let chain: [String] = ["1"] + (0..<60).map { "variables.v\($0) + variables.v\($0)" }
    #expect(await result(chain) == String(1 << 60))
    #expect(await result(chain, budget: 100) == ExpressionError.outOfBudget.description)
  }

  private static let conditions: [([String], MatchConditions.Outcome)] = [
    (["true", "object.size == 1"], .matches),
    (["object.a == 1", "false"], .excluded(condition: "false")),
    (["true", "object.a == 1"], .failed("expression 'object.a == 1' resulted in error: no such key: a")),
    (["1"], .failed("compilation error: must evaluate to bool but got int")),
  ]

  @Test(arguments: conditions) func matches(sources: [String], expected: MatchConditions.Outcome) async {
    let list: [JSONValue] = sources.map { ["name": .string($0), "expression": .string($0)] }
    #expect(await MatchConditions(list).evaluate(inputs(), authorizer: Readers()) == expected)
  }
}
