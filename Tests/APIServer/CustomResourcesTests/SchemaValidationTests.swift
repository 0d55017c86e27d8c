import KubeObject
import Testing

@testable import CustomResources

@Suite("Validation of custom objects")
struct SchemaValidationTests {
  struct Case: CustomTestStringConvertible, Sendable {
    let schema: String
    let spec: String
    let problems: [String]

    init(_ schema: String, _ spec: String, _ problems: String...) {
      self.schema = schema
      self.spec = spec
      self.problems = problems
    }

    var testDescription: String { "\(schema) for \(spec)" }
  }

  private static func field(_ schema: String) -> String {
    #"{"type":"object","properties":{"a":\#(schema)}}"#
  }

  static let kinds = [
    Case(
      field(#"{"type":"integer"}"#), #"{"a":"x"}"#,
      #"spec.a: Invalid value: "string": spec.a in body must be of type integer: "string""#),
    Case(
      field(#"{"type":"integer"}"#), #"{"a":1.5}"#,
      #"spec.a: Invalid value: "number": spec.a in body must be of type integer: "number""#),
    Case(field(#"{"type":"integer"}"#), #"{"a":3e2}"#), Case(field(#"{"type":"number"}"#), #"{"a":3}"#),
    Case(
      field(#"{"type":"string"}"#), #"{"a":[]}"#,
      #"spec.a: Invalid value: "array": spec.a in body must be of type string: "array""#),
    Case(
      field(#"{"type":"string"}"#), #"{"a":null}"#,
      #"spec.a: Invalid value: "null": spec.a in body must be of type string: "null""#),
    Case(field(#"{"type":"string","nullable":true}"#), #"{"a":null}"#),
    Case(field(#"{"x-kubernetes-int-or-string":true}"#), #"{"a":"50%"}"#),
    Case(
      field(#"{"x-kubernetes-int-or-string":true}"#), #"{"a":true}"#,
      #"spec.a: Invalid value: "boolean": spec.a in body must be of type integer,string: "boolean""#),
    Case(
      field(#"{"type":"string","format":"date-time"}"#), #"{"a":"today"}"#,
      #"spec.a: Invalid value: "today": spec.a in body must be of type date-time: "today""#),
    Case(field(#"{"type":"string","format":"date-time"}"#), #"{"a":"2026-01-02T03:04:05.6+01:00"}"#),
    Case(field(#"{"type":"string","format":"of-ours"}"#), #"{"a":"anything"}"#),
  ]

  static let bounds = [
    Case(
      field(#"{"type":"integer","minimum":1,"maximum":5,"multipleOf":2}"#), #"{"a":7}"#,
      "spec.a: Invalid value: 7: spec.a in body should be a multiple of 2",
      "spec.a: Invalid value: 7: spec.a in body should be less than or equal to 5"),
    Case(
      field(#"{"type":"number","minimum":0.5,"exclusiveMinimum":true}"#), #"{"a":0.5}"#,
      "spec.a: Invalid value: 0.5: spec.a in body should be greater than 0.5"),
    Case(
      field(#"{"type":"string","maxLength":2}"#), #"{"a":"äöü"}"#,
      "spec.a: Too long: may not be more than 2 bytes"),
    Case(field(#"{"type":"string","maxLength":3,"minLength":3}"#), #"{"a":"äöü"}"#),
    Case(
      field(#"{"type":"string","minLength":1}"#), #"{"a":""}"#,
      #"spec.a: Invalid value: "": spec.a in body should be at least 1 chars long"#),
    Case(
      field(#"{"type":"string","pattern":"^[a-z]+$"}"#), #"{"a":"A"}"#,
      #"spec.a: Invalid value: "A": spec.a in body should match '^[a-z]+$'"#),
    Case(
      field(#"{"type":"string","enum":["x","y"]}"#), #"{"a":"z"}"#,
      #"spec.a: Unsupported value: "z": supported values: "x", "y""#),
    Case(
      field(#"{"type":"array","items":{"type":"string"},"minItems":1}"#), #"{"a":[]}"#,
      "spec.a: Invalid value: 0: spec.a in body should have at least 1 items"),
    Case(
      field(#"{"type":"array","items":{"type":"string"},"maxItems":1}"#), #"{"a":["b","c"]}"#,
      "spec.a: Too many: 2: must have at most 1 item"),
    Case(
      field(#"{"type":"object","additionalProperties":{"type":"string"},"minProperties":2}"#),
      #"{"a":{"b":"c"}}"#,
      "spec.a: Invalid value: 1: spec.a in body should have at least 2 properties"),
    Case(
      #"{"type":"object","required":["a","b"],"properties":{"a":{"type":"object","required":["c"]}}}"#,
      #"{"a":{}}"#,
      "spec.a.c: Required value", "spec.b: Required value"),
    Case(
      field(#"{"type":"array","items":{"type":"object","properties":{"n":{"type":"integer"}}}}"#),
      #"{"a":[{"n":1},{"n":"2"}]}"#,
      #"spec.a[1].n: Invalid value: "string": spec.a[1].n in body must be of type integer: "string""#),
  ]

  static let junctors = [
    Case(
      #"{"type":"object","properties":{"a":{"type":"string"},"b":{"type":"string"}},"oneOf":[{"required":["a"]},{"required":["b"]}]}"#,
      "{}",
      #"<nil>: Invalid value: "": "spec" must validate one and only one schema (oneOf). Found none valid"#,
      "spec.a: Required value"),
    Case(
      #"{"type":"object","properties":{"a":{"type":"string"},"b":{"type":"string"}},"oneOf":[{"required":["a"]},{"required":["b"]}]}"#,
      #"{"a":"","b":""}"#,
      #"<nil>: Invalid value: "": "spec" must validate one and only one schema (oneOf). Found 2 valid alternatives"#
    ),
    Case(
      field(#"{"type":"integer","anyOf":[{"minimum":10},{"maximum":2}]}"#), #"{"a":5}"#,
      #"<nil>: Invalid value: "": "spec.a" must validate at least one schema (anyOf)"#,
      "spec.a: Invalid value: 5: spec.a in body should be greater than or equal to 10"),
    Case(
      field(#"{"type":"integer","allOf":[{"minimum":10},{"maximum":20}]}"#), #"{"a":5}"#,
      "spec.a: Invalid value: 5: spec.a in body should be greater than or equal to 10",
      #"<nil>: Invalid value: "": "spec.a" must validate all the schemas (allOf)"#),
    Case(
      field(#"{"type":"string","not":{"pattern":"^x"}}"#), #"{"a":"xy"}"#,
      #"<nil>: Invalid value: "": "spec.a" must not validate the schema (not)"#),
  ]

  static let lists = [
    Case(
      field(#"{"type":"array","x-kubernetes-list-type":"set","items":{"type":"string"}}"#),
      #"{"a":["x","y","x","x"]}"#, #"spec.a[2]: Duplicate value: "x""#),
    Case(
      field(
        #"{"type":"array","x-kubernetes-list-type":"map","x-kubernetes-list-map-keys":["n","p"],"items":{"type":"object","properties":{"n":{"type":"string"},"p":{"type":"integer"}}}}"#
      ), #"{"a":[{"n":"x","p":1},{"n":"x","p":2},{"n":"x","p":1}]}"#,
      #"spec.a[2]: Duplicate value: {"n":"x","p":1}"#),
    Case(
      field(
        #"{"type":"object","x-kubernetes-embedded-resource":true,"x-kubernetes-preserve-unknown-fields":true}"#
      ),
      #"{"a":{"apiVersion":"a/b/c","metadata":{"name":"a/b"}}}"#, "spec.a.kind: Required value",
      #"spec.a.apiVersion: Invalid value: "a/b/c": unexpected GroupVersion string: a/b/c"#,
      #"spec.a.metadata.name: Invalid value: "a/b": may not contain '/'"#),
  ]

  @Test("objects are refused in upstream's words", arguments: kinds + bounds + junctors + lists)
  func refusals(_ trial: Case) throws {
    #expect(try CustomTrial(spec: trial.schema).problems(trial.spec) == trial.problems)
  }

  @Test("an update may leave what is wrong as it is, and touch all else")
  func ratcheting() throws {
    let trial = try CustomTrial(
      spec: #"""
        {"type":"object","properties":{"name":{"type":"string","maxLength":2},"size":{"type":"integer"},
         "atomic":{"type":"array","items":{"type":"integer","minimum":5}},
         "keyed":{"type":"array","x-kubernetes-list-type":"map","x-kubernetes-list-map-keys":["k"],
          "items":{"type":"object","properties":{"k":{"type":"string"},"v":{"type":"integer","minimum":5}}}}}}
        """#)
    let old = #"{"name":"long","size":1,"atomic":[1,9],"keyed":[{"k":"a","v":1},{"k":"b","v":9}]}"#
    let moved = #"{"name":"long","size":2,"atomic":[1,9],"keyed":[{"k":"b","v":8},{"k":"a","v":1}]}"#
    #expect(try trial.problems(from: old, to: moved) == [])
    let changed = #"{"name":"long!","size":1,"atomic":[1,8],"keyed":[{"k":"a","v":2},{"k":"c","v":3}]}"#
    let problems = try trial.problems(from: old, to: changed)
    #expect(
      problems.map { $0.prefix { $0 != ":" } } == [
        "spec.name", "spec.atomic[0]", "spec.keyed[0].v", "spec.keyed[1].v",
      ])
  }
}
