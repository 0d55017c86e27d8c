import CEL
import KubeObject
import Testing

struct EvaluationTests {
  @Test func viewsReadJSONAsItsSchemaSays() {
    let table = #"""
      type(self.ratio) == double && type(raw.ratio) == int  =>  true
      self.x__dash__y && raw['x-y']  =>  true
      self.time + self.period  =>  2026-03-29T01:30:00Z
      string(self.data)  =>  hi
      has(self.nothing) || has(self.absent) || !has(raw.nothing)  =>  false
      self.absent  =>  no such key: absent
      self.wrong  =>  invalid data, expected int, got string
      self.numbers[3]  =>  index out of bounds: 3
      self.labels.map(k, k) == ['app', 'tier']  =>  true
      self.labels == {'tier': 'db', 'app': 'web'} && raw == raw && self.ports[0] == raw.ports[0]  =>  true
      self.set == [3, 1, 2] && self.numbers != [3, 1, 2]  =>  true
      (self.set + [3, 4]).size()  =>  4
      self.ports == self.reversed && self.reversed != self.ports && self.ports != self.changed  =>  true
      (self.ports + self.changed).map(p, p.number) == [9, 2, 3]  =>  true
      """#
    #expect(Fixture.failures(in: table) == [])
  }

  @Test func functionsFollowCELGo() {
    let table = #"""
      unset  =>  no such attribute(s): unset
      unset == 1 || true  =>  true
      raw.name + 1  =>  no such overload
      raw.labels + 1  =>  no such overload: _+_
      raw[null]  =>  invalid qualifier type: null_type
      int(raw.labels)  =>  no such overload: int(map)
      '\u00e9' == 'e\u0301' || 'e\u0301'.contains('\u00e9') || !'e\u0301'.startsWith('e')  =>  false
      'aabaabaaab'.contains('aabaaa') && !'aabaab'.contains('aaa')  =>  true
      self.name.matches('^' + self.name + '$')  =>  true
      string(1234567.0) + ' ' + string(0.00001) + ' ' + string(-1e6) + ' ' + string(123456.5)  =>  1.234567e+06 1e-05 -1e+06 123456.5
      int(duration('2562047h47m16.854775807s'))  =>  9223372036854775807
      duration('-1.5s')  =>  -1.5s
      timestamp('0001-01-01T00:00:00Z').getFullYear('-01:00')  =>  0
      self.time.getHours('Europe/Paris')  =>  unknown time zone Europe/Paris
      Port{name: 'a', ?number: self.?count}.number  =>  1
      has(Port{?name: self.?absent}.name) || has(raw.?absent.x)  =>  false
      [1, 2].map(x, [3].map(x, x)[0] + x) == [4, 5]  =>  true
      self.numbers.transformMapEntry(i, v, {'k': v})  =>  insert failed: key k already exists
      """#
    #expect(Fixture.failures(in: table) == [])
  }

  @Test func costsAreThoseOfCELGo() {
    let table = """
      [1, 2] + [3]  =>  1
      self.ports[0].name  =>  4
      self.numbers[self.count]  =>  4
      has(self.name)  =>  1
      self.?absent.orValue('')  =>  1
      self.?name.orValue('')  =>  2
      self.count == 1 ? self.name : ''  =>  4
      self.name in ['a', 'b']  =>  2
      2 in self.numbers  =>  5
      2 in raw.numbers  =>  3
      [self.count]  =>  12
      {'a': self.count}.a  =>  34
      Port{}  =>  40
      self.name == ''  =>  2
      self.long == self.long  =>  7
      self.long + self.long  =>  10
      self.long.matches('^[a-z]+$')  =>  8
      self.long.contains('x')  =>  5
      self.absent == 'a' || true  =>  3
      self.numbers.all(x, x > 0)  =>  18
      self.numbers.exists(x, x == 1)  =>  12
      self.numbers.exists_one(x, x == 1)  =>  12
      self.numbers.map(x, x)  =>  42
      self.numbers.filter(x, x > 2)  =>  22
      self.labels.transformMap(k, v, v)  =>  11
      self.?count.optMap(c, c)  =>  8
      """
    #expect(Fixture.failures(in: table) { String(Fixture.run($0).cost) } == [])
  }

  @Test func aVariableIsResolvedOnceAndOnlyIfItIsRead() throws {
    let program = try Fixture.environment.compile("unset + unset == 4 || raw")
    var (resolved, budget): ([Int], CostBudget) = ([], CostBudget())
    let activation = Activation { slot in
      resolved.append(slot)
      return .int(2)
    }

    let result = try program.evaluate(activation, budget: &budget)

    #expect(result.bool == true && resolved == [2])
  }

  @Test func aNeedIsNeitherAbsorbedNorCharged() throws {
    let ask = Overload("ask", [], .bool) { _ throws(EvaluationError) in throw .needs("decision") }
    let environment = Environment.standard.extended(functions: [Function("ask", [ask])])
    let program = try environment.compile("[1].exists(x, ask()) || true")
    var budget = CostBudget()

    let error = #expect(throws: EvaluationError.self) { try program.evaluate(Activation(), budget: &budget) }

    let request: String? = if case .needs(let request)? = error { request as? String } else { nil }
    #expect(request == "decision" && budget.spent == 0)
  }

  @Test func theCostLimitIsNotAbsorbed() throws {
    let program = try Environment.standard.compile("[1, 2, 3].all(x, x > 0) || true")
    var budget = CostBudget(perCall: 10, total: 10)

    let error = #expect(throws: EvaluationError.self) { try program.evaluate(Activation(), budget: &budget) }

    #expect(error?.description == "operation cancelled: actual cost limit exceeded" && budget.isExceeded)
  }
}
