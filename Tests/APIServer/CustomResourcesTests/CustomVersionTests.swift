import KubeObject
import KubeSchema
import Testing

@testable import CustomResources

@Suite("Reading custom objects")
struct CustomVersionTests {
  @Test("what the schema doesn't know falls away and is told of; what is left out gets its defaults")
  func pruning() throws {
    let trial = try CustomTrial(
      spec: #"""
        {"type":"object","properties":{
         "a":{"type":"object","properties":{"b":{"type":"integer","default":7}}},
         "open":{"type":"object","x-kubernetes-preserve-unknown-fields":true,
          "properties":{"known":{"type":"object","properties":{"x":{"type":"string"}}}}},
         "map":{"type":"object","additionalProperties":{"type":"object","properties":{"v":{"type":"string"}}}},
         "list":{"type":"array","items":{"type":"object","properties":{"n":{"type":"string","default":"d"}}}},
         "gone":{"type":"string"},"kept":{"type":"string","nullable":true},"filled":{"type":"string","default":"f"},
         "e":{"type":"object","default":{"g":1},"properties":{"g":{"type":"integer"},"h":{"type":"integer","default":2}}}}}
        """#)
    let (spec, warnings) = try trial.read(
      #"""
      {"z":1,"a":{"c":2},"open":{"any":[null],"known":{"x":"1","y":2}},"map":{"k":{"v":"1","w":2}},
       "list":[{},{"n":"m","o":1}],"gone":null,"kept":null,"filled":null}
      """#)
    #expect(
      spec
        == #"{"a":{"b":7},"e":{"g":1,"h":2},"filled":"f","kept":null,"list":[{"n":"d"},{"n":"m"}],"#
        + #""map":{"k":{"v":"1"}},"open":{"any":[null],"known":{"x":"1"}}}"#)
    #expect(
      warnings
        == ["spec.a.c", "spec.list[1].o", "spec.map.k.w", "spec.open.known.y", "spec.z"].map {
          "unknown field \"\($0)\""
        })
  }

  @Test("a field may get a default from its own schema or from what holds it, and from no neighbour")
  func fieldsWithDefaults() throws {
    let trial = try CustomTrial(
      spec: #"""
        {"type":"object","properties":{"own":{"type":"string","default":"f"},"plain":{"type":"string"},
         "holder":{"type":"object","default":{"g":1},"properties":{"g":{"type":"integer"}}}}}
        """#)
    let paths = [["own"], ["holder", "g"], ["plain"], ["unknown"]]
    #expect(paths.map { trial.version.mayDefault(["spec"] + $0) } == [true, true, false, false])
  }

  @Test("numbers are kept as Go holds them")
  func numbers() throws {
    let trial = try CustomTrial(spec: #"{"type":"object","x-kubernetes-preserve-unknown-fields":true}"#)
    #expect(
      try trial.read(#"{"a":[1.0,1e3,2.50,-7,12345678901234567890]}"#).spec
        == #"{"a":[1,1000,2.5,-7,12345678901234567000]}"#)
    #expect { try trial.read(#"{"a":1e999}"#) } throws: {
      ($0 as? APIStatus)?.message
        == #"Thing in version "v1" cannot be handled as a Thing: "#
        + "json: cannot unmarshal number 1e999 into Go value of type float64"
    }
  }

  @Test("metadata is read by its type, also that of objects within others")
  func metadata() throws {
    let trial = try CustomTrial(
      spec: #"""
        {"type":"object","properties":{"template":{"type":"object","x-kubernetes-embedded-resource":true,
         "x-kubernetes-preserve-unknown-fields":true}}}
        """#)
    let (spec, warnings) = try trial.read(
      #"{"template":{"kind":"Pod","metadata":{"name":"p","extra":1,"labels":{"a":"b"}},"spec":{}}}"#)
    #expect(spec == #"{"template":{"kind":"Pod","metadata":{"labels":{"a":"b"},"name":"p"},"spec":{}}}"#)
    #expect(warnings == [#"unknown field "spec.template.metadata.extra""#])
    #expect { try trial.read(#"{"template":{"metadata":{"name":5}}}"#) } throws: {
      ($0 as? APIStatus)?.message
        == #"Thing in version "v1" cannot be handled as a Thing: spec.template.metadata: Invalid value: {"name":5}: "#
        + "json: cannot unmarshal number into Go struct field ObjectMeta.name of type string"
    }
  }

  @Test("the status is written apart, and the generation counts all changes but those of metadata")
  func strategy() throws {
    let version = try CustomTrial(spec: #"{"type":"object"}"#).version
    var new: JSONValue = ["metadata": ["name": "a"], "spec": ["x": 1], "status": ["y": 1]]
    version.prepareForCreate(&new)
    #expect(new == ["metadata": ["name": "a", "generation": 1], "spec": ["x": 1]])
    let old: JSONValue = ["metadata": ["generation": 3], "spec": ["x": 1], "status": ["y": 1]]
    func update(_ new: JSONValue, _ subresource: String) -> JSONValue {
      var new = new
      version.prepareForUpdate(&new, old, subresource: subresource)
      return new
    }
    let labelled: JSONValue = ["metadata": ["labels": ["a": "b"]], "spec": ["x": 1], "status": ["y": 2]]
    #expect(
      update(labelled, "") == [
        "metadata": ["labels": ["a": "b"], "generation": 3], "spec": ["x": 1], "status": ["y": 1],
      ])
    let changed: JSONValue = ["metadata": [:], "spec": ["x": 2], "status": ["y": 2]]
    #expect(update(changed, "").at("metadata", "generation") == 4)
    #expect(
      update(changed, "status") == ["metadata": ["generation": 3], "spec": ["x": 1], "status": ["y": 2]])
  }

  @Test("a scale is read from where the definition says, and written back there")
  func scale() throws {
    let version = CustomVersion(
      kind: .init(group: "x.io", version: "v1", kind: "Thing"), schema: StructuralSchema(["type": "object"]),
      hasStatus: true,
      scale: CustomScale(replicas: ".spec.size", statusReplicas: ".status.size", selector: ".status.selector")
    )
    var object: JSONValue = [
      "metadata": ["name": "a", "namespace": "n"], "spec": ["size": 3],
      "status": ["size": 2, "selector": "a=b"],
    ]
    let scale = try #require(version.scale(of: object))
    #expect(scale.at("spec", "replicas") == 3)
    #expect(scale["status"] == ["replicas": 2, "selector": "a=b"])
    version.apply(["spec": ["replicas": 5]], to: &object)
    #expect(object["spec"] == ["size": 5])
    object["spec"] = ["size": "many"]
    #expect(
      version.validateCreate(object).map(\.message) == [
        ".spec.size: Invalid value: 0: .spec.size accessor error: many is of the type string, expected int64"
      ])
    object["spec"] = [:]
    #expect { try version.readScale(of: object) } throws: {
      ($0 as? APIStatus)?.message
        == "Internal error occurred: the spec replicas field \".spec.size\" does not exist"
    }
  }

  @Test(
    "ways into objects lead where kubectl's JSONPath does",
    arguments: [
      (".a.b", "[1]"), (".l[*].n", "[1,2,3]"), (".l[0].n", "[1]"), (".l[-1].n", "[3]"), (".l[1:].n", "[2,3]"),
      (".l[0:3:2].n", "[1,3]"), (".l[9].n", "[]"), (#".l[?(@.t=="y")].n"#, "[2]"),
      (".l[?(@.n>=2)].n", "[2,3]"),
      (".l[?(@.m)].n", "[3]"), (#".a['x\.y/z']"#, "[5]"), (#".a.x\.y/z"#, "[5]"), ("..m", "[true]"),
      (".missing", "[]"),
      (".l[0,2].n", "[1,3]"),
    ])
  func queries(_ path: String, _ found: String) throws {
    let object = try CustomTrial.value(
      #"{"a":{"b":1,"x.y/z":5},"l":[{"n":1,"t":"x"},{"n":2,"t":"y"},{"n":3,"m":true}]}"#)
    let query = try #require(JSONPath(path))
    #expect(JSONValue.array(query.values(in: object)).text == found)
  }
}
