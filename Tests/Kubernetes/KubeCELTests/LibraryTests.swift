import CEL
import KubeCEL
import Testing

@Suite("Kubernetes' CEL libraries")
struct LibraryTests {
  private static func outcome(of source: String) -> String {
    let program: Program
    do {
      program = try KubeEnvironment.base.compile(source)
    } catch {
      return "invalid: " + error.issues[0].message
    }
    var budget = CostBudget()
    do {
      return "\(try program.evaluate(Activation(), budget: &budget)), cost \(budget.spent)"
    } catch {
      return "error: \(error)"
    }
  }

  private static func text(doublings: Int) -> String {
    "['a']" + String(repeating: ".map(s, s + s)", count: doublings)
  }

  @Test(arguments: [
    #"lists.range(2000).all(i, 'a'.matches('^[a-z]{1,500}' + '$'))"#,
    text(doublings: 16) + ".all(s, s.findAll('a{1,2}').size() == 32768)",
  ])
  func `what is cheap is not refused`(source: String) { #expect(Self.outcome(of: source).hasPrefix("true")) }

  @Test func `results, errors and runtime costs are those of kube-apiserver`() {
    let lines = libraryCases.split(separator: "\n")
    for index in stride(from: 0, to: lines.count, by: 2) {
      let actual = Self.outcome(of: String(lines[index]))
      if actual != lines[index + 1].dropFirst(2) { Testing.Issue.record("\(lines[index]) gives \(actual)") }
    }
  }

  /// Each is within Kubernetes' cost limit, or is charged only after it has run.
  @Test(arguments: [
    "['0123456789']" + String(repeating: ".map(s, '%s%s%s%s'.format([s, s, s, s]))", count: 20),
    "['0123456789']" + String(repeating: ".map(s, s.replace('', s))", count: 5),
    "[lists.range(9000)].map(l, l.map(i, l).flatten())",
    "[lists.range(9000)].map(l, sets.intersects(l, l.reverse()))",
    "'a'.matches('" + String(repeating: "a{0,1000}", count: 20) + "')",
    "'a'.matches(r'" + String(repeating: #"\pL"#, count: 5000) + "' + '')",
    text(doublings: 15) + ".all(s, s.matches('" + String(repeating: "[ab]{1000}c", count: 30) + "'))",
    text(doublings: 13) + ".all(s, s.findAll('a*" + String(repeating: "b{1000}", count: 9) + "|a') == [])",
  ])
  func `a call cannot fill the memory or run for long`(source: String) {
    #expect(Self.outcome(of: source) == "error: \(EvaluationError.costLimit)")
  }

  @Test func `an authorizer check is asked for, and then decided`() throws {
    let environment = KubeEnvironment.base.extended(
      variables: [Environment.Variable("authorizer", AuthorizerVariables.authorizerType)])
    let program = try environment.compile(
      "authorizer.serviceAccount('a', 'b').group('apps').resource('jobs').labelSelector('x').check('get').reason()"
    )
    var check = AuthorizationCheck(group: "apps", resource: "jobs")
    (check.serviceAccount, check.labelSelector, check.verb) = (("a", "b"), "x", "get")
    var budget = CostBudget()

    do {
      _ = try program.evaluate(Activation([AuthorizerVariables.authorizer(decisions: [:])]), budget: &budget)
      Testing.Issue.record("the check was decided without the authorizer")
    } catch .needs(let asked) {
      #expect(asked as? AuthorizationCheck == check)
    }
    let authorizer = AuthorizerVariables.authorizer(decisions: [
      check: CheckDecision(isAllowed: true, reason: "why")
    ])
    let result = try program.evaluate(Activation([authorizer]), budget: &budget)

    #expect(result.string == "why")
    #expect(budget.spent == 350_066)
  }

  @Test func `a key is escaped for a JSON pointer`() throws {
    let environment = KubeEnvironment.base.extended(functions: KubeEnvironment.jsonPatchFunctions)
    var budget = CostBudget()
    let result = try environment.compile("jsonpatch.escapeKey('a/~1')").evaluate(
      Activation(), budget: &budget)
    #expect(result.string == "a~1~01")
  }
}
