import CEL
import Testing

struct CompilationTests {
  @Test func syntaxErrorsNameTheirPlace() {
    let table = #"""
      self.count = 1  =>  ERROR: <input>:1:12: Syntax error: token recognition error at: '= '
      'abc  =>  ERROR: <input>:1:1: Syntax error: token recognition error at: ''abc'
      '\q'  =>  ERROR: <input>:1:1: Syntax error: token recognition error at: ''\q'
      (1 + 2  =>  ERROR: <input>:1:7: Syntax error: missing ')' at '<EOF>'
      1 2  =>  ERROR: <input>:1:3: Syntax error: extraneous input '2' expecting <EOF>
      [1 2 3]  =>  ERROR: <input>:1:4: Syntax error: mismatched input '2' expecting ']'
      self.true  =>  ERROR: <input>:1:6: Syntax error: mismatched input 'true' expecting IDENTIFIER
      self.`x-y`  =>  ERROR: <input>:1:6: unsupported syntax: '`'
      namespace == 1  =>  ERROR: <input>:1:1: reserved identifier: namespace
      9223372036854775808  =>  ERROR: <input>:1:1: invalid int literal
      1e999  =>  ERROR: <input>:1:1: invalid double literal
      '\ud800'  =>  ERROR: <input>:1:1: invalid unicode code point
      has(self)  =>  ERROR: <input>:1:5: invalid argument to has() macro
      [1].all(1, true)  =>  ERROR: <input>:1:9: argument must be a simple name
      [1].all(i, i, true)  =>  ERROR: <input>:1:12: duplicate variable name: i
      """#
    #expect(Fixture.failures(in: table) == [])
  }

  @Test func theCheckerRefusesWhatCannotWork() {
    let table = #"""
      other  =>  ERROR: <input>:1:1: undeclared reference to 'other' (in container '')
      self.other  =>  ERROR: <input>:1:5: undefined field 'other'
      self.name.size.x  =>  ERROR: <input>:1:10: type 'string' does not support field selection
      self.count == 'a'  =>  ERROR: <input>:1:12: found no matching overload for '_==_' applied to '(int, string)'
      self.time.size()  =>  ERROR: <input>:1:15: found no matching overload for 'size' applied to 'timestamp.()'
      true && self.labels  =>  ERROR: <input>:1:13: expected type 'bool' but found 'map(string, string)'
      self.count.all(x, x)  =>  ERROR: <input>:1:5: expression of type 'int' cannot be range of a comprehension (must be list, map, or dynamic)
      [1, 'a']  =>  ERROR: <input>:1:5: expected type 'int' but found 'string'
      {'a': 1, 'b': raw.count}  =>  ERROR: <input>:1:18: expected type 'int' but found 'dyn'
      [?1]  =>  ERROR: <input>:1:3: expected type 'optional_type(int)' but found 'int'
      Port{name: 1}  =>  ERROR: <input>:1:10: expected type of field 'name' is 'string' but provided type is 'int'
      int{}  =>  ERROR: <input>:1:4: 'int' is not a message type
      false && int('x') == 1  =>  type conversion error from 'string' to 'int'
      """#
    #expect(Fixture.failures(in: table) == [])
  }

  @Test func typesAreInferred() {
    let table = """
      []  =>  list(dyn)
      [[], [1]]  =>  list(list(int))
      self.ports.map(p, p.name)  =>  list(string)
      self.labels.transformMap(k, v, size(v))  =>  map(string, int)
      self.?ports[0].number  =>  optional_type(int)
      self.?name.optMap(n, n.size())  =>  optional_type(int)
      raw.count + 1  =>  int
      raw.count + raw.count  =>  dyn
      true ? raw : 1  =>  dyn
      type(self.time)  =>  type(google.protobuf.Timestamp)
      """
    #expect(
      Fixture.failures(in: table) { (try? Fixture.environment.check($0).resultType.description) ?? "" } == [])
  }

  @Test func errorsAreSortedAndQuoteTheirLines() {
    let error = #expect(throws: CompileError.self) { try Fixture.environment.check("f(\n\t'é' + b)") }
    let expected = """
      ERROR: <input>:1:2: undeclared reference to 'f' (in container '')
       | f(
       | .^
      ERROR: <input>:2:8: undeclared reference to 'b' (in container '')
       |  'é' + b)
       | ..\u{FF0E}....^
      """
    #expect(error?.description == expected)
  }
}
