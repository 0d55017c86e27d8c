import KubeObject
import Testing

@Suite("Reading objects by path")
struct PathAccessorTests {
  private let object: JSONValue = [
    "name": "a", "unset": .null,
    "spec": [
      "replicas": 3, "paused": true, "args": ["x", 1, "y"], "labels": ["b": "1", "a": "2"], "ports": [],
    ],
  ]

  @Test("paths of any length lead to their field")
  func present() {
    #expect(object.string(at: "name") == "a")
    #expect(object.int64(at: "spec", "replicas") == 3)
    #expect(object.bool(at: "spec", "paused"))
    #expect(object.string(at: "spec", "labels", "a") == "2")
    #expect(object.optionalValue(atPath: ["spec", "labels", "a"]) == "2")
    #expect(object.strings(at: "spec", "args") == ["x", "y"])
    #expect(object.stringPairs(at: "spec", "labels").map(\.key) == ["b", "a"])
  }

  @Test("a missing or null field reads as the zero value", arguments: ["missing", "unset"])
  func absent(_ name: String) {
    #expect(!object.hasValue(at: name))
    #expect(object.isEmpty(at: name))
    #expect(object.value(at: name).isNull)
    #expect(object.optionalValue(at: name) == nil)
    #expect(object.optionalValue(atPath: [name]) == nil)
    #expect(object.string(at: name, "inner") == "")
    #expect(object.array(at: name).isEmpty)
  }

  @Test("a field of another type is present, but reads as the zero value")
  func otherType() {
    #expect(object.hasValue(at: "name"))
    #expect(object.int64(at: "name") == 0)
    #expect(object.optionalBool(at: "name") == nil)
    #expect(object.object(at: "name").isEmpty)
  }

  @Test func `edits in place keep the order, and leave copies and other types alone`() {
    var edited = object
    edited.remove("spec", "paused")
    edited.set("spec", "labels", "b", to: "3")
    edited.set("name", "inner", to: 1)
    edited.updateEach("unset") { $0 = 1 }
    edited.updateIfPresent("unset") { $0 = 1 }
    edited.updateIfPresent("spec") { $0.updateEach("args") { $0 = 0 } }
    #expect(
      edited.text
        == #"{"name":{"inner":1},"unset":null,"spec":{"replicas":3,"args":[0,0,0],"#
        + #""labels":{"b":"3","a":"2"},"ports":[]}}"#)
    #expect(object.string(at: "spec", "labels", "b") == "1")
  }

  @Test("missing, null and empty collections are equivalent; the empty string is not")
  func equivalence() {
    #expect(JSONValue.areEquivalent(nil, object["unset"]))
    #expect(JSONValue.areEquivalent(object.at("spec", "ports"), [:]))
    #expect(!JSONValue.areEquivalent(nil, ""))
  }
}
