import KubeObject
import KubeSchema
import KubeTypes
import Testing

@Suite struct ViewTests {
  private static let podText = """
    {"metadata":{"name":"web","namespace":"shop","labels":{"name":"n","app.kubernetes.io/name":"web","":"e"},
      "deletionTimestamp":"2026-01-02T03:04:05Z","future":{"a":[1,2.5,null,true]},
      "ownerReferences":[{"name":"a"},{"name":"b","controller":true}]},
     "spec":{"priority":0,"containers":[{"name":"c","resources":{"requests":{"cpu":"500m"}}}],
      "volumes":[{"name":"v","emptyDir":{}}]},
     "status":{"phase":"Running"}}
    """

  private func parse(_ text: String) throws -> JSONValue { try JSONValue.parse(Array(text.utf8)) }

  private func pod(isPacked: Bool) throws -> Pod {
    let json = try parse(Self.podText)
    return isPacked ? Pod(PackedObject(json)) : Pod(json)
  }

  @Test(arguments: [true, false])
  func `fields read as those of Go's struct`(isPacked: Bool) throws {
    let pod = try pod(isPacked: isPacked)

    #expect(pod.key == ObjectKey(namespace: "shop", name: "web"))
    #expect(pod.labels.keys == ["", "app.kubernetes.io/name", "name"])
    #expect([pod.labels["name"], pod.labels["app.kubernetes.io/name"], pod.labels[""]] == ["n", "web", "e"])
    #expect(pod.labels["app"] == nil)
    #expect(pod.metadata.deletionTimestamp?.text == "2026-01-02T03:04:05Z")
    #expect(pod.controller?.name == "b")
    #expect(pod.spec.nodeName == "" && pod.spec.affinity == nil && pod.spec.priority == 0)
    #expect(pod.spec.containers[0].resources.requests["cpu"]?.milliValue == 500)
    #expect(pod.spec.volumes[0].emptyDir != nil)
    #expect(pod.status.phase == .running)
  }

  @Test(arguments: [true, false])
  func `a change keeps unknown fields, and leaves the original alone`(isPacked: Bool) throws {
    let original = try pod(isPacked: isPacked)

    let changed = original.with {
      $0.metadata.labels["tier"] = "front"
      $0.spec.containers[0].image = "new"
      $0.status.phase = ""
    }

    #expect(changed.json.at("metadata", "future") == original.json.at("metadata", "future"))
    #expect(changed.labels["tier"] == "front" && changed.spec.containers[0].image == "new")
    #expect(changed.json["status"] == [:])
    #expect(changed.json.kind == "Pod" && changed.json.apiVersion == "v1")
    #expect(original.labels["tier"] == nil && original.status.phase == .running)
  }

  @Test(arguments: [0, 15, 16, 2047, 2048, 300_000])
  func `packing loses nothing, whatever the length of a value`(length: Int) throws {
    var json = try parse(Self.podText)
    json[String(repeating: "k", count: length)] = .string(String(repeating: "é", count: length))
    json["after"] = 7

    #expect(PackedObject(json).json.text == json.text)
    #expect(Pod(PackedObject(json)).spec.packed.json == json["spec"])
  }

  @Test(arguments: [true, false])
  func `a field of the wrong type reads as absent`(isPacked: Bool) throws {
    let json = try parse(#"{"metadata":[1],"spec":{"nodeName":3,"priority":1e99,"containers":[null,"x"]}}"#)
    let pod = isPacked ? Pod(PackedObject(json)) : Pod(json)

    #expect(pod.name == "" && pod.spec.nodeName == "" && pod.spec.priority == nil)
    #expect(pod.spec.containers.isEmpty)
  }

  @Test(arguments: [
    (#"{"nodeName":"","volumes":[],"nodeSelector":{},"hostNetwork":false}"#, "{}", true),
    (#"{"overhead":{"cpu":"1000m"}}"#, #"{"overhead":{"cpu":"1"}}"#, true),
    (#"{"containers":[{"resources":{}}]}"#, #"{"containers":[{}]}"#, true),
    (#"{"priority":0}"#, "{}", false),
    (#"{"volumes":[{"emptyDir":{}}]}"#, #"{"volumes":[{}]}"#, false),
    (#"{"nodeSelector":{"a":""}}"#, #"{"nodeSelector":{"b":""}}"#, false),
    (#"{"future":1}"#, "{}", false),
  ])
  func `equality is semantic`(one: String, other: String, isEqual: Bool) throws {
    let (one, other) = (PodSpec(try parse(one)), PodSpec(PackedObject(try parse(other))))

    #expect((one == other) == isEqual)
    #expect((other == one) == isEqual)
  }

  @Test func `a Lease's times keep their microseconds`() {
    let time = Timestamp(seconds: 1_000, nanoseconds: 123_456_000)

    #expect(Lease.with { $0.spec.renewTime = time }.spec.renewTime == time)
  }

  @Test func `percentages round as asked, and never overflow`() {
    #expect(IntOrString.string("25%").scaled(to: 10, roundingUp: true) == 3)
    #expect(IntOrString.string("25%").scaled(to: 10, roundingUp: false) == 2)
    #expect(IntOrString.string("\(Int.max)%").scaled(to: .max, roundingUp: true) == Int(Int32.max))
    #expect(IntOrString.string("http").scaled(to: 10, roundingUp: true) == nil)
  }

  @Test func `views refer to their own types of the schema`() {
    #expect(Pod.type == Schema.shared.type(of: Pod.groupVersionKind))
    #expect(StorageClass.type == Schema.shared.type(of: StorageClass.groupVersionKind))
    #expect(Unstructured(Pod.with { $0.metadata.name = "a" }.packed).name == "a")
  }
}
