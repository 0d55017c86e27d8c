import CEL
import KubeObject
import Testing

@testable import ValidationRules

/// The messages. Tests/Integration/api/test_addons.py compares verdicts and paths with kube-apiserver's.
@Suite("Validation rules of CRDs")
struct SchemaRulesTests {
  /// A schema whose property `a` is an integer with this rule.
  private func schema(_ rule: Substring) throws -> JSONValue {
    let field = #"{"type":"integer","x-kubernetes-validations":[\#(rule)]}"#
    return try JSONValue.parse(
      Array(#"{"type":"object","properties":{"a":\#(field)}}"#.utf8), limits: .stored)
  }

  private static func rows(_ table: String) -> [[Substring]] {
    table.split(separator: "\n").map { $0.split(separator: " | ") }
  }

  /// The rule, the old value or a dash, and the message for the value 0.
  private static let failures = rows(
    #"""
    {"rule":"self > 0"} | - | a: Invalid value: 0: failed rule: self > 0
    {"rule":"self > 0","message":" too low "} | 1 | a: Invalid value: 0: too low
    {"rule":"self > 0"} | 0 | warning: a: Invalid value: 0: failed rule: self > 0
    {"rule":"self > oldSelf"} | 0 | a: Invalid value: 0: failed rule: self > oldSelf
    {"rule":"self > oldSelf"} | - | none
    {"rule":"false","messageExpression":"'not ' + string(self)"} | - | a: Invalid value: 0: not 0
    {"rule":"false","messageExpression":"'a\\nb'","message":"m"} | - | a: Invalid value: 0: m
    {"rule":"false","messageExpression":"string(1 / self)","message":"m"} | - | a: Invalid value: 0: m
    {"rule":"false","reason":"FieldValueForbidden"} | - | a: Forbidden: failed rule: false
    {"rule":"false","reason":"FieldValueDuplicate"} | - | a: Duplicate value: 0
    {"rule":"1 / self > 0"} | 0 | a: Invalid value: "integer": division by zero evaluating rule: 1 / self > 0
    {"rule":"self"} | - | a: Invalid value: "integer": rule compile error: cel expression must evaluate to a bool
    """#)

  @Test("a failure is an error, unless the value is unchanged", arguments: failures)
  func messages(row: [Substring]) throws {
    let old: JSONValue? = Int(row[1]).map { ["a": .number(JSONNumber($0))] }

    let result = SchemaRules(try schema(row[0])).validate(["a": 0], old: old)

    let messages: [String] = result.errors.map(\.message) + result.warnings.map { "warning: " + $0 }
    let expected: [String] = row[2] == "none" ? [] : [String(row[2])]
    #expect(messages == expected)
  }

  @Test(
    "no rule runs after a cost limit is exceeded, and that is not ratcheted",
    arguments: [
      (CostBudget(total: 3), "running out of cost budget"),
      (CostBudget(perCall: 1), "call cost exceeds limit"),
    ])
  func limits(budget: CostBudget, message: String) throws {
    let rules = SchemaRules(try schema(#"{"rule":"self == 0"},{"rule":"self == 0"},{"rule":"false"}"#))
    var evaluation = RuleEvaluation(at: nil, ratchets: true, budget: budget)

    evaluation.visit(["a": 0], old: ["a": 0], try #require(rules.root))

    #expect(evaluation.errors.map { $0.detail.contains(message) } == [true])
    #expect(evaluation.warnings.isEmpty)
  }
}
