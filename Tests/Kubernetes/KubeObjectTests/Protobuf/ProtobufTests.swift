import KubeSchema
import Testing

@testable import KubeObject

@Suite("Protobuf by tables")
struct ProtobufTests {
  private let deployment = GroupVersionKind(group: "apps", version: "v1", kind: "Deployment")

  private func type(_ kind: GroupVersionKind) throws -> TypeID { try #require(Schema.shared.type(of: kind)) }

  @Test("what Go writes of fields that nobody set is nothing, what a pointer says is something")
  func zeros() throws {
    // replicas: 0 (a pointer), paused: false and minReadySeconds: 0 (none)
    let spec: [UInt8] = [0x08, 0x00, 0x28, 0x00, 0x38, 0x00]
    let raw: [UInt8] = [0x12, UInt8(spec.count)] + spec
    let object = try Protobuf.decode(raw[...], as: type(deployment))
    #expect(object["spec"]?.object?.keys.contains("replicas") == true)
    #expect(object.at("spec", "paused") == nil && object.at("spec", "minReadySeconds") == nil)
  }

  @Test(
    "an envelope tells its own kind, whichever was thought likely",
    arguments: [
      ("apps/v1", "Deployment"), ("apps/v2", "Deployment"), ("apps/v1", "ReplicaSet"),
    ])
  func likely(apiVersion: String, kind: String) throws {
    let bytes = Protobuf.envelope(raw: [], kind: deployment)
    #expect(try Protobuf.open(bytes, likely: .init(apiVersion: apiVersion, kind: kind)).kind == deployment)
  }

  @Test(arguments: [1, 3, 60], [0, 30_000])
  func `nested blocks around a large value are whole, also beyond the headroom`(depth: Int, leadBytes: Int) {
    let (lead, value) = ([UInt8](repeating: 7, count: leadBytes), (0..<20_000).map { UInt8($0 % 251) })
    func write(_ depth: Int, into buffer: inout TextBuffer) {
      guard depth > 0 else { return value.withUnsafeBufferPointer { buffer.append(contentsOf: $0) } }
      buffer.appendBlock(depth) { write(depth - 1, into: &$0) }
      buffer.append(UInt8(depth))
    }
    var buffer = TextBuffer()
    lead.withUnsafeBufferPointer { buffer.append(contentsOf: $0) }

    write(depth, into: &buffer)

    let isSame =
      buffer.array == lead + (1...depth).reduce(value) { Protobuf.field($1, $0[...]) + [UInt8($1)] }
    #expect(isSame)
  }

  @Test(
    "a block is whole however many bytes its length takes",
    arguments: [0, 1, 127, 128, 998, 16_383, 16_384, 1 << 21])
  func blocks(length: Int) {
    let content = (0..<length).map { UInt8($0 % 251) }
    var buffer = TextBuffer()
    buffer.appendBlock(1) { for byte in content { $0.append(byte) } }
    let isSame = buffer.array == Protobuf.field(1, content[...])
    #expect(isSame)
  }

  @Test("an object is given another resource version without being read")
  func resourceVersion() throws {
    let object: JSONValue = [
      "metadata": ["name": "a", "uid": "u", "resourceVersion": "", "generation": 3, "labels": ["x": "y"]],
      "spec": ["replicas": 2],
    ]
    let type = try type(deployment)
    let raw = try Protobuf.encode(object, as: type)
    let changed = try Protobuf.decode(Protobuf.raw(raw[...], resourceVersion: "1234567")[...], as: type)
    #expect(changed.resourceVersion == "1234567")
    #expect(changed.name == "a" && changed.labels["x"] == "y" && changed.at("spec", "replicas") == 2)
    var text: [UInt8] = []
    try Protobuf.writeJSON(raw[...], as: type, kind: deployment, resourceVersion: "7", into: &text)
    #expect(try JSONValue.parse(text).resourceVersion == "7")
  }

  @Test("single fields are found without reading the rest")
  func view() throws {
    let object: JSONValue = [
      "metadata": ["name": "a", "labels": ["x": "y", "p": "q"]],
      "spec": [
        "replicas": 2, "template": ["spec": ["volumes": [["name": "v", "hostPath": ["path": "/p"]]]]],
      ],
    ]
    let type = try type(deployment)
    let view = ProtobufView(try Protobuf.encode(object, as: type)[...], type)
    #expect(view["metadata"]?.text("name") == "a")
    #expect(view["metadata"]?.pairs("labels").map(\.key) == ["p", "x"])
    #expect(view["spec"]?.number("replicas") == 2)
    #expect(view["spec"]?["template"]?["spec"]?.list("volumes").first?["hostPath"]?.text("path") == "/p")
    #expect(view["spec"]?["paused"] == nil && view["nonsense"] == nil)
  }

  @Test("fields that come out of order, and lists in pieces, are read as Go reads them")
  func order() throws {
    // Pod: status (3), then metadata (1) in two parts: finalizers a, then b.
    let raw: [UInt8] = [0x1A, 0x00, 0x0A, 0x03, 0x72, 0x01, 0x61]
    let pod = GroupVersionKind(group: "", version: "v1", kind: "Pod")
    var text: [UInt8] = []
    try Protobuf.writeJSON(raw[...], as: type(pod), kind: pod, into: &text)
    #expect(
      String(decoding: text, as: UTF8.self)
        == #"{"kind":"Pod","apiVersion":"v1","metadata":{"finalizers":["a"]},"spec":{},"status":{}}"#)
  }

  @Test("messages in messages without end are refused")
  func depth() throws {
    let schema = try #require(
      Schema.shared.type(named: "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaProps"))
    var raw: [UInt8] = []
    for _ in 0..<5000 {
      // not (28)
      raw = Protobuf.field(28, raw[...])
    }
    #expect(throws: CodecError.self) { try Protobuf.decode(raw[...], as: schema) }
  }
}
