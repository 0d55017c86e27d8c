import KubeObject
import KubePatch
import KubeSchema
import Testing

@Suite struct MissingListTests {
  @Test func `a strategic merge adds a missing list with all its elements and no directive`() throws {
    let type = try #require(
      Schema.shared.type(of: GroupVersionKind(group: "", version: "v1", kind: "Service")))
    let ports: [JSONValue] = [
      ["port": 53, "protocol": "TCP"], ["port": 80], ["port": 53, "protocol": "UDP"],
    ]
    let patch: JSONValue = ["spec": ["ports": .array(ports + [["port": 80, "$patch": "delete"]])]]

    let patched = try StrategicMergePatch.apply(patch, to: ["spec": [:]], type: type)

    #expect(patched == ["spec": ["ports": .array(ports)]])
  }
}
