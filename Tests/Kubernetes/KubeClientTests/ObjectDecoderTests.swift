import KubeClient
import KubeObject
import KubeSchema
import KubeTypes
import Testing

@Suite struct ObjectDecoderTests {
  private static let pod = """
    kind: Pod
    apiVersion: v1
    metadata:
      name: web
      resourceVersion: "7"
      labels: {app: web, empty: ""}
      managedFields: [{manager: kubectl, fieldsV1: {"f:spec": {}}}]
    spec:
      priority: 0
      containers: [{name: a, resources: {requests: {cpu: 100m}}}]
    """

  private func protobuf(_ object: JSONValue) throws -> [UInt8] {
    let kind = GroupVersionKind(apiVersion: object.apiVersion, kind: object.kind)
    return try Protobuf.envelope(object, kind: kind, type: try #require(Schema.shared.type(of: kind)))
  }

  private func frame(_ type: String, _ object: [UInt8]) -> [UInt8] {
    let event =
      Protobuf.field(1, ArraySlice(type.utf8)) + Protobuf.field(2, Protobuf.field(1, object[...])[...])
    return [0, 0, UInt8(event.count >> 8), UInt8(event.count & 0xFF)] + event
  }

  private func pod() throws -> JSONValue { try YAML.parse(Array(Self.pod.utf8), limits: .stored) }

  @Test(arguments: [ObjectDecoder.Detail.everything, .metadata, .ownership], [true, false])
  func `an object keeps the detail that is asked for`(detail: ObjectDecoder.Detail, isProtobuf: Bool) throws {
    let bytes = isProtobuf ? try protobuf(pod()) : try pod().encoded()

    let decoded = try ObjectDecoder(detail).object(bytes)

    #expect((decoded.kind, decoded.name) == ("Pod", "web"))
    #expect(decoded.at("metadata", "managedFields") == nil)
    #expect(decoded.labels.count == (detail == .ownership ? 0 : 2))
    #expect(decoded.at("spec", "priority") == (detail == .everything ? 0 : nil))
  }

  @Test(arguments: [true, false])
  func `the items of a page get their kind`(isProtobuf: Bool) throws {
    var item = try pod()
    (item["kind"], item["apiVersion"]) = (nil, nil)
    var list: JSONValue = ["kind": "PodList", "apiVersion": "v1", "items": [item, item]]
    list["metadata"] = ["resourceVersion": "9", "continue": "next"]
    var decoder = ObjectDecoder()

    let page = try decoder.page(isProtobuf ? try protobuf(list) : list.encoded())

    #expect(page.objects.map(\.json.kind) == ["Pod", "Pod"])
    #expect((page.resourceVersion, page.continuation) == ("9", "next"))
  }

  @Test func `events are found however the bytes are cut`() throws {
    let bytes = frame("ADDED", try protobuf(pod())) + frame("DELETED", try protobuf(pod()))
    var (frames, decoder) = (WatchFrames(isProtobuf: true), ObjectDecoder())
    var kinds: [ObjectDecoder.EventKind] = []

    for byte in bytes {
      frames.add([byte])
      while let frame = try frames.next() { kinds.append(try decoder.event(frame, isProtobuf: true).kind) }
    }

    #expect(kinds == [.added, .deleted])
  }

  @Test func `an error event is thrown as its Status`() throws {
    var decoder = ObjectDecoder(.metadata)
    let event = frame("ERROR", try protobuf(APIStatus.expired("too old").json)).dropFirst(4)

    let error = #expect(throws: APIStatus.self) { try decoder.event(event, isProtobuf: true) }

    #expect(error?.isExpired == true)
  }

  @Test func `damaged bytes are an error or an object, and never a trap`() throws {
    let bytes = try protobuf(pod())
    var failures = 0

    for index in bytes.indices {
      var damaged = bytes
      damaged[index] ^= 0x8B
      if (try? ObjectDecoder().object(damaged)) == nil { failures += 1 }
    }

    #expect(failures > 0)
  }
}
