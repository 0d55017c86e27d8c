import KubeObject
import Testing

@testable import ServiceAllocation

@Suite struct StoredFormTests {
  @Test func `a Service is read from JSON as from protobuf`() throws {
    let json = Array(#"{"spec":{"clusterIP":"10.96.0.7"}}"#.utf8)
    let protobuf = try StoredForm.encode(JSONValue.parse(json), StoredForm.service)

    let addresses = [json, protobuf].map {
      StoredForm.decode($0, StoredForm.service)?.string(at: "spec", "clusterIP")
    }

    #expect(addresses == ["10.96.0.7", "10.96.0.7"])
  }
}
