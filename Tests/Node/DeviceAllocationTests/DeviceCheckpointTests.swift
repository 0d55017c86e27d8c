import DeviceAllocation
import Foundation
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
    let file = #"{"Data":{"PodDeviceEntries":null,"RegisteredDevices":{}},"Checksum":3467439661}"#

    #expect(DeviceCheckpoint(try JSONValue.parse(Array(file.utf8))) == DeviceCheckpoint())
  }

  @Test func `the checksum is that of the lists in the order in which upstream wrote them`() throws {
    let file = """
      {"Data":{"PodDeviceEntries":[\
      {"PodUID":"two","ContainerName":"c","ResourceName":"a.io/nic","DeviceIDs":{"-1":["n","m"]},"AllocResp":""},\
      {"PodUID":"one","ContainerName":"c","ResourceName":"a.io/nic","DeviceIDs":{"-1":["k"]},"AllocResp":""}],\
      "RegisteredDevices":{"a.io/nic":["n","k","m"]}},"Checksum":1876364660}
      """

    #expect(DeviceCheckpoint(try JSONValue.parse(Array(file.utf8)))?.assignments.count == 2)
  }

  @Test func `a file in which a device's ID has changed is refused`() throws {
    let file = Self.file.replacingOccurrences(of: #"["n"]"#, with: #"["o"]"#)

    #expect(DeviceCheckpoint(try JSONValue.parse(Array(file.utf8))) == nil)
  }

  @Test func `a file says that it is incomplete`() {
    #expect(DeviceCheckpoint(DeviceCheckpoint.lost.json)?.isIncomplete == true)
  }

  @Test(arguments: [
    "{}", #"{"Data":{"PodDeviceEntries":[{"DeviceIDs":["a"]}]}}"#,
    #"{"Data":{"PodDeviceEntries":[{"DeviceIDs":{"x":["a"]}}]}}"#,
  ])
  func `another format is refused`(file: String) throws {
    #expect(DeviceCheckpoint(try JSONValue.parse(Array(file.utf8))) == nil)
  }
}
