import KubeObject
import KubeSchema
import Testing
import ValidationCore

@Suite struct SchemaCheckTests {
  private let pod = GroupVersionKind(group: "", version: "v1", kind: "Pod")

  @Test func `unknown fields are dropped and reported, and quantities become canonical`() throws {
    var object = try json(#"{"spec": {"containers": [{"odd": 1, "image": null}], "overhead": {"cpu": 0.5}}}"#)
    let expected = try json(#"{"spec": {"containers": [{}], "overhead": {"cpu": "500m"}}}"#)

    let findings = try SchemaCheck.read(&object, as: pod)

    #expect(findings.messages == [#"unknown field "spec.containers[0].odd""#])
    #expect(object == expected)
  }

  @Test func `at most 100 unknown fields are reported`() throws {
    var object: JSONValue = [:]
    for number in 0..<150 { object["odd\(number)"] = true }

    let findings = try SchemaCheck.read(&object, as: pod)

    #expect(findings.messages.count == 100)
    #expect(object == [:])
  }

  @Test func `a value of the wrong type is refused in the words of Go's decoder`() throws {
    let table = """
      [] | array into Go value
      {"spec": {"nodeName": 1}} | number into Go struct field PodSpec.spec.nodeName of type string
      {"spec": {"containers": [{"tty": "yes"}]}} | Container.spec.containers.tty of type bool
      {"spec": {"priority": 2147483648}} | number 2147483648 into Go struct field PodSpec.spec.priority
      {"metadata": {"labels": {"a": true}}} | bool into Go struct field ObjectMeta.metadata.labels of
      """
    for line in table.split(separator: "\n") {
      let parts = line.split(separator: " | ")
      var object = try json(parts[0])
      let status = try #require(throws: APIStatus.self) { try SchemaCheck.read(&object, as: pod) }
      #expect(status.code == 400)
      #expect(status.message.contains(parts[1]))
    }
  }
}
