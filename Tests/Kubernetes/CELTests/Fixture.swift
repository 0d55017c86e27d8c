import CEL
import KubeObject

/// An environment with one object, which is `self` with its schema and `raw` without.
enum Fixture {
  private static let port = DeclaredType.object("Port", [.init("name", .string), .init("number", .int)])

  private static let schema = DeclaredType.object(
    "Self",
    [
      .init("name", .string), .init("long", .string), .init("count", .int), .init("ratio", .double),
      .init("absent", .string), .init("nothing", .string), .init("wrong", .int),
      .init("x__dash__y", key: "x-y", .bool), .init("time", DeclaredType(.timestamp)),
      .init("period", DeclaredType(.duration)), .init("data", DeclaredType(.bytes)),
      .init("labels", .map(.string, .string)), .init("numbers", .list(.int)),
      .init("set", .list(.int, kind: .set)), .init("ports", .list(port, kind: .map(keys: ["name"]))),
      .init("reversed", .list(port)), .init("changed", .list(port)),
    ])

  private static let object: JSONValue? = try? .parse(Array(text.utf8))
  private static let text = """
    {"name": "web", "long": "abcdefghijklmnopqrstuvwxyz", "count": 1, "ratio": 2, "nothing": null, "wrong": "1",
     "x-y": true, "time": "2026-03-29", "period": "1h30m", "data": "aGk=", "labels": {"app": "web", "tier": "db"},
     "numbers": [1, 2, 3], "set": [1, 2, 3], "ports": [{"name": "a", "number": 1}, {"name": "b", "number": 2}],
     "reversed": [{"name": "b", "number": 2}, {"name": "a", "number": 1}],
     "changed": [{"name": "c", "number": 3}, {"name": "a", "number": 9}]}
    """

  static let environment: Environment = {
    let variables: [Environment.Variable] = [
      .init("self", schema.type), .init("raw", .dyn), .init("unset", .int),
    ]
    var environment = Environment.standard.extended(variables: variables, types: [port.type])
    environment.requiresHomogeneousLiterals = true
    return environment
  }()

  /// The result as text, or the first line of the error; and the cost.
  static func run(_ source: String) -> (outcome: String, cost: UInt64) {
    var budget = CostBudget()
    do {
      let activation = Activation([try CELValue(object!, as: schema), CELValue(object!)])
      let value = try environment.compile(source).evaluate(activation, budget: &budget)
      return (value.description, budget.spent)
    } catch {
      return (String("\(error)".prefix { $0 != "\n" }), budget.spent)
    }
  }

  /// Runs the rows `expression  =>  expected` of a table, and returns those for which `observe` gives something else.
  static func failures(in table: String, observe: (String) -> String = { run($0).outcome }) -> [String] {
    table.split(separator: "\n").compactMap { row in
      let cells: [Substring] = row.split(separator: "  =>  ")
      let found = observe(String(cells[0]))
      return found == cells[1] ? nil : "\(row), but found \(found)"
    }
  }
}
