import DeviceAllocation
import KubeObject
import Testing

@Suite struct DeviceCheckpointTests {
  /// The checksum is the one that Kubernetes 1.36 computes for this data.
  private static let file = """
    {"Checksum":978050610,"Data":{"PodDeviceEntries":[\
    {"AllocResp":"CgYKAUESAWI=","ContainerName":"main","DeviceIDs":{"-1":["a"],"10":["b"],"2":["b","c"]},\
    "PodUID":"one","ResourceName":"example.com/gpu"},\
    {"AllocResp":"","ContainerName":"side","DeviceIDs":{"-1":["n"]},"PodUID":"two","ResourceName":"a.io/nic"}],\
    "RegisteredDevices":{"a.io/nic":[],"example.com/gpu":["a","b","c"]}}}
    """

  @Test func `upstream's file is read, and written back as it was`() throws {
    let checkpoint = try #require(DeviceCheckpoint(JSONValue.parse(Array(Self.file.utf8))))

    #expect(checkpoint.assignments["one"]?.first?.devices == ["a": [], "b": [2, 10], "c": [2]])
    #expect(String(decoding: checkpoint.json.encodedSorted(), as: UTF8.self) == Self.file)
  }

  @Test func `a file without pods is read`() throws {
    let file = #"{"Data":{"PodDeviceEntries":null,"RegisteredDevices":{}},"Checksum":1}"#

    #expect(DeviceCheckpoint(try JSONValue.parse(Array(file.utf8))) == DeviceCheckpoint())
  }

  @Test(arguments: [
    "{}", #"{"Data":{"PodDeviceEntries":[{"DeviceIDs":["a"]}]}}"#,
    #"{"Data":{"PodDeviceEntries":[{"DeviceIDs":{"x":["a"]}}]}}"#,
  ])
  func `another format is refused`(file: String) throws {
    #expect(DeviceCheckpoint(try JSONValue.parse(Array(file.utf8))) == nil)
  }
}
