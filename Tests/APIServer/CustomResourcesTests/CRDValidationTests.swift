import KubeObject
import Testing
import ValidationCore

@testable import CustomResources

@Suite("Schemas in definitions of custom resources")
struct CRDValidationTests {
  /// What creating a definition is refused for whose only version has this schema.
  private func problems(
    _ schema: String, version: String = "", old: String? = nil
  ) throws -> [String] {
    let trial = try StrategyFixture(
      "apiextensions.k8s.io", "v1", "CustomResourceDefinition", in: CRDStrategy.table)
    func crd(_ schema: String) -> String {
      #"""
      {"metadata":{"name":"foos.x.io"},"spec":{"group":"x.io","scope":"Namespaced",
       "names":{"plural":"foos","kind":"Foo"},
       "versions":[{"name":"v1","served":true,"storage":true,"schema":{"openAPIV3Schema":\#(schema)}\#(version)}]}}
      """#
    }
    guard let old else { return try trial.create(crd(schema)) }
    return try trial.update(crd(old), to: crd(schema)).1
  }

  private static func field(_ schema: String) -> String {
    #"{"type":"object","properties":{"a":\#(schema)}}"#
  }

  private static let path = "spec.validation.openAPIV3Schema.properties[a]"

  @Test(
    "what isn't structural, or can't be kept, is refused where the single version's schema is named",
    arguments: [
      (
        field(#"{"type":"object","properties":{"b":{}}}"#),
        [".properties[b].type: Required value: must not be empty for specified object fields"]
      ),
      (
        field(#"{"type":"array","items":{}}"#),
        [".items.type: Required value: must not be empty for specified array items"]
      ),
      (
        field(#"{"type":"string","anyOf":[{"type":"string"}]}"#),
        [".anyOf[0].type: Forbidden: must be empty to be structural"]
      ),
      (field(#"{"x-kubernetes-int-or-string":true,"anyOf":[{"type":"integer"},{"type":"string"}]}"#), []),
      (
        field(#"{"type":"object","oneOf":[{"properties":{"b":{"minLength":1}}}]}"#),
        [
          ".properties[b]: Required value: because it is defined in spec.validation.openAPIV3Schema.properties[a].oneOf[0].properties[b]"
        ]
      ),
      (
        field(
          #"{"type":"object","properties":{"b":{"type":"string"}},"additionalProperties":{"type":"string"}}"#),
        [".additionalProperties: Forbidden: additionalProperties and properties are mutual exclusive"]
      ),
      (field(##"{"$ref":"#/x","type":"string"}"##), [".$ref: Forbidden: $ref is not supported"]),
      (
        field(#"{"type":"text"}"#),
        [
          #".type: Unsupported value: "text": supported values: "array", "boolean", "integer", "number", "object", "string""#
        ]
      ),
      (
        field(
          #"{"type":"array","x-kubernetes-list-type":"map","x-kubernetes-list-map-keys":["n"],"items":{"type":"object","properties":{"n":{"type":"string"}}}}"#
        ),
        [
          ".items.properties[n].default: Required value: this property is in x-kubernetes-list-map-keys, so it must have a default or be a required property"
        ]
      ),
    ])
  func schemas(_ schema: String, _ expected: [String]) throws {
    #expect(try problems(schema) == expected.map { Self.path + $0 })
  }

  @Test("a schema that stays isn't looked at again")
  func unchanged() throws {
    let schema = Self.field(##"{"$ref":"#/x","type":"string"}"##)
    #expect(try problems(schema, old: schema) == [])
    #expect(try problems(schema, old: #"{"type":"object"}"#).count == 1)
  }

  @Test("columns, scales and selectable fields must lead somewhere")
  func parts() throws {
    let schema =
      #"{"type":"object","properties":{"spec":{"type":"object","properties":{"n":{"type":"integer"}}}}}"#
    let version = #"""
      ,"additionalPrinterColumns":[{"name":"N","type":"text","jsonPath":"spec.n"}],
       "selectableFields":[{"jsonPath":".spec.n"},{"jsonPath":".spec.m"},{"jsonPath":".spec"}],
       "subresources":{"scale":{"specReplicasPath":".spec.n","statusReplicasPath":".spec.n"}}
      """#
    #expect(
      try problems(schema, version: version) == [
        #"spec.subresources.scale.statusReplicasPath: Invalid value: ".spec.n": should be a json path under .status"#,
        #"spec.additionalPrinterColumns[0].type: Invalid value: "text": must be one of boolean,date,integer,number,string"#,
        #"spec.additionalPrinterColumns[0].JSONPath: Invalid value: "spec.n": must be a simple json path starting with ."#,
        #"spec.selectableFields[1].jsonPath: Invalid value: ".spec.m": is an invalid path: does not refer to a valid field"#,
        #"spec.selectableFields[2].jsonPath: Invalid value: ".spec": must point to a field of type string, boolean or "#
          + "integer. Enum string fields and strings with formats are allowed.",
      ])
  }

  @Test("formats that nobody knows are warned of")
  func warnings() throws {
    let trial = try StrategyFixture(
      "apiextensions.k8s.io", "v1", "CustomResourceDefinition", in: CRDStrategy.table)
    let object = try StrategyFixture.object(
      #"""
      {"spec":{"conversion":{"strategy":"Webhook"},"versions":[{"name":"v1","storage":true,"schema":{
       "openAPIV3Schema":{"properties":{"a":{"type":"string","format":"x"},"b":{"type":"integer","format":"int32"}}}}},
       {"name":"v2"}]}}
      """#)
    #expect(trial.rules.warnings(object, nil) == [#"unrecognized format "x""#])
  }
}
