import CEL
import CELCost
import KubeCEL
import KubeObject
import Regex

private let environment = KubeEnvironment.base.extended(variables: [.init("self", .dyn)])
private let object: JSONValue = ["name": "a-1", "list": [1, 2, 3], "map": ["key": 1.5], "none": .null]

private func outcome(of program: Program) -> String {
  var budget = CostBudget(perCall: 20_000, total: 20_000)
  do {
    return "\(try program.evaluate(Activation([CELValue(object)]), budget: &budget)) for \(budget.spent)"
  } catch {
    return "\(error) for \(budget.spent)"
  }
}

extension FuzzTarget {
  /// The input as a validation rule: it is parsed, checked, estimated and evaluated.
  static let cel = FuzzTarget(name: "cel", maxBytes: 2048) { bytes in
    let program: Program
    do throws(CompileError) {
      program = try environment.compile(String(decoding: bytes, as: UTF8.self))
    } catch {
      return try check(!error.description.isEmpty, "a refusal has no message")
    }
    _ = CostEstimate.maximum(of: program.checked) { _ in 100 }
    try checkEqual(outcome(of: program), outcome(of: program), "a second evaluation")
  } seeds: {
    let rules: [String] = [
      "self.list.all(i, v, v > i) && self.list.map(x, x * 2).filter(x, x % 4 == 0).sum() == 4",
      "self.?map.?key.orValue(0.0) < 2u ? {?'a': self.?none} : {'b': [?optional.of(b'\\xff')]}",
      "'%s %d %.2f %e %x %b'.format([self.name, -1, 1.5, 1e10, 'a', 5]).split(' ', 3).join('-').substring(1, 4)",
      "self.name.findAll('[a-z]+', 2) + [strings.quote(r'''a\\n''').replace('a', 'é', 1).charAt(1)]",
      "(timestamp('2001-02-03T04:05:06.7+01:00') + duration('-1h2.5s')).getDayOfYear('Europe/Berlin')",
      "quantity('1.5Gi').add(quantity('2e3')).sub(1).asApproximateFloat() > double(int('-9223372036854775808'))",
      "cidr('10.0.0.0/8').masked().containsIP(ip('::1')) || url('https://a:1/b?c=%20').getQuery().size() == 1",
      "semver('v1.2', true).compareTo(semver('1.2.3-a.1+b')) + lists.range(4).sortBy(x, -x).slice(1, 3)[0]",
      "format.named('dns1123Label').value().validate(self.name).hasValue() || sets.intersects([1], [[1]].flatten())",
      "self.map.transformMapEntry(k, v, {string(v): type(k)}).exists_one(k, k in self.map && has(self.a.b))",
    ]
    return rules.enumerated().map { ("rule-\($0)", Array($1.utf8)) }
  }

  /// The first line as a pattern, and the rest as its text.
  static let regex = FuzzTarget(name: "regex", maxBytes: 512) { bytes in
    let lines = bytes.split(separator: 0x0A, maxSplits: 1, omittingEmptySubsequences: false)
    let (pattern, text) = (
      String(decoding: lines[0], as: UTF8.self), String(decoding: lines.last ?? [], as: UTF8.self)
    )
    guard RegularExpression.compileWork(pattern) < 1_000_000, let expression = try? RegularExpression(pattern)
    else { return }
    try check(RegularExpression.syntaxError(in: pattern) == nil, "a pattern that compiles has a syntax error")
    try checkEqual(expression.matches(text), !expression.findAll(in: text, limit: 100).isEmpty, "a match")
  } seeds: {
    [
      ("classes", Array("(?i)^(?P<a>\\pL+|[[:digit:]]{1,3})\\b.*?\\z\né12 x".utf8)),
      ("empty", Array("a*\nbéa".utf8)),
    ]
  }
}
