import CEL
import Glibc
import KubeObject
import Testing

struct LimitTests {
  private static func nested(_ count: Int, _ before: String, _ core: String, _ after: String) -> String {
    String(repeating: before, count: count) + core + String(repeating: after, count: count)
  }

  /// A row is `count | before | core | after`, for the core with that many copies of the others around it.
  private static func outcome(ofRow row: String) -> String {
    let cells: [String] = row.split(separator: "|", omittingEmptySubsequences: false).map(String.init)
    return Fixture.run(nested(Int(cells[0])!, cells[1], cells[2], cells[3])).outcome
  }

  @Test func whatIsTooLargeIsRefused() {
    let table = """
      100001| ||  =>  ERROR: <input>:-1:0: expression code point size exceeds limit: size: 100001, limit 100000
      10000|(|1|)  =>  ERROR: <input>:-1:0: expression recursion limit exceeded: 250
      10000||1|+1  =>  ERROR: <input>:-1:0: max recursion depth exceeded
      10000||raw|.a  =>  ERROR: <input>:-1:0: max recursion depth exceeded
      1000||true|&&true  =>  true
      30||raw.?a|.optMap(x, x)  =>  ERROR: <input>:-1:0: expression has more than 5960 nodes after its macros are expanded
      40||[1]|.map(x, {x: x})  =>  ERROR: <input>:-1:0: a type in the expression has more than 64 parts
      70||[1]|.map(x, dyn([x]))  =>  a value is nested more than 64 levels deep
      40||[raw.long]|.map(x, x + x)  =>  operation cancelled: actual cost limit exceeded
      """
    #expect(Fixture.failures(in: table, observe: Self.outcome) == [])
  }

  @Test func theWorkOfManyEvaluationsAddsUp() throws {
    let program = try Fixture.environment.compile("size(raw + raw) > 0")
    let activation = Activation([nil, .bytes([UInt8](repeating: 0, count: 10_000))])
    var budget = CostBudget(total: 1000)

    for _ in 0..<10 { _ = try program.evaluate(activation, budget: &budget) }

    #expect(budget.spent < 100 && budget.isExceeded)
  }

  @Test func aHugeDurationOrNumberIsNotParsed() {
    let number = JSONValue.number(JSONNumber(text: "1." + String(repeating: "0", count: 2000)))
    #expect(throws: EvaluationError.self) { try CELValue(number, as: nil) }
    let text = JSONValue.string(String(repeating: "0s", count: 100))
    #expect(throws: EvaluationError.self) { try CELValue(text, as: DeclaredType(.duration)) }
  }

  @Test func sharedPartsCountInJSON() {
    let part = CELValue(JSONValue.array([.string(String(repeating: "a", count: 1 << 20))]))
    #expect(throws: EvaluationError.self) { _ = try CELValue.list(Array(repeating: part, count: 100)).json() }
  }

  @Test func onlySomeErrorsAreReported() {
    let error = #expect(throws: CompileError.self) {
      try Fixture.environment.check(Self.nested(500, "", "a", "&&a"))
    }
    #expect(error?.issues.count == 100)
  }

  /// A thread's stack has 8 MiB by default, and 2 MiB if `ulimit -s` is unlimited.
  @Test func theDeepestExpressionsFitIntoASmallStack() {
    let table = """
      249|(|1|)  =>  1
      249||1|+1  =>  250
      249|1+(|1|)  =>  250
      249|true&&(|true|)  =>  true
      249|false?0:|1|  =>  1
      247|int(|self.count|)  =>  1
      246|[0,0][|self.count|]  =>  0
      120|''.contains(string(|1|))  =>  false
      120|[1].all(x,|true|)  =>  true
      80|[1].exists_one(x,|true|)  =>  true
      120|dyn({1:|1|})  =>  a value is nested more than 64 levels deep
      124|dyn(Port{name:|''|})  =>  a value is nested more than 64 levels deep
      249|[|1|]  =>  ERROR: <input>:-1:0: a type in the expression has more than 64 parts
      """
    let failures = Fixture.failures(in: table) { row in
      var outcome = ""
      let used = Self.stackUse { outcome = Self.outcome(ofRow: row) }
      return used < 1536 << 10 ? outcome : "\(used) bytes of stack"
    }
    #expect(failures == [])
  }

  @Test func deepJSONIsComparedWithoutRecursion() {
    var json = JSONValue.null
    for _ in 0..<500 { json = .array([json]) }
    var isEqual: Bool?

    let used = Self.stackUse { isEqual = try? CELValue(json).equals(CELValue(json)) }

    #expect(isEqual == true && used < 64 << 10)
  }

  /// Runs `body` on a thread whose stack was all zeros, and returns how much of it was written.
  private static func stackUse(_ body: @escaping () -> Void) -> Int {
    let size = 8 << 20
    let stack: UnsafeMutableRawPointer = mmap(
      nil, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0)
    defer { munmap(stack, size) }
    var (thread, body) = (pthread_t(), body)
    let attributes = UnsafeMutablePointer<pthread_attr_t>.allocate(capacity: 1)
    defer { attributes.deallocate() }
    pthread_attr_init(attributes)
    pthread_attr_setstack(attributes, stack, size)
    withUnsafeMutablePointer(to: &body) { body in
      let run: @convention(c) (UnsafeMutableRawPointer?) -> UnsafeMutableRawPointer? = { body in
        body?.load(as: (() -> Void).self)()
        return nil
      }
      pthread_create(&thread, attributes, run, body)
      pthread_join(thread, nil)
    }
    let zeros = [UInt8](repeating: 0, count: 4096)
    return size - (stride(from: 0, to: size, by: 4096).first { memcmp(stack + $0, zeros, 4096) != 0 } ?? size)
  }
}
