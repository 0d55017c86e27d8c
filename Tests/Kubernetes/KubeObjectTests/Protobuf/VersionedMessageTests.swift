import KubeObject
import KubeSchema
import Testing

struct VersionedMessageTests {
  /// The lengths cross those at which a varint grows, of the metadata and of the whole.
  @Test(arguments: [nil, "", "123456789"] as [String?])
  func anItemIsTheEncodedObjectWithTheNewVersion(oldVersion: String?) throws {
    let type = try #require(Schema.shared.type(of: GroupVersionKind(apiVersion: "v1", kind: "ConfigMap")))
    for length in Array(80..<130) + Array(16_340..<16_390) {
      var object: JSONValue = ["metadata": ["name": "a"], "data": ["key": "value"]]
      object.set("metadata", "labels", "long", to: .string(String(repeating: "x", count: length)))
      if let oldVersion { object.set("metadata", "resourceVersion", to: .string(oldVersion)) }
      let message = try VersionedMessage(Protobuf.encode(object, as: type)[...], resourceVersion: "77")

      var item: [UInt8] = []
      message.appendAsItem(to: &item)

      object.set("metadata", "resourceVersion", to: "77")
      #expect(item == Protobuf.field(2, try Protobuf.encode(object, as: type)[...]))
      #expect(message.itemCount == item.count)
    }
  }
}
