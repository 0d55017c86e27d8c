import Foundation
import Host
import KubeObject
import MachineState
import TestSupport
import Testing

@Suite struct StoredFormatTests {
  private func fixture(_ name: String) throws -> [UInt8] {
    try SmallFile.read(Checkout.root.path + "/Tests/Compatibility/formats/machine-1/" + name)
  }

  @Test func `the first machine configuration still opens`() throws {
    var expected = MachineConfiguration(kind: .master, name: "master-1", address: IPAddress("10.0.0.11")!)
    expected.runtimeEndpoint = "unix:///run/crio/crio.sock"
    expected.arguments = [.node: ["--kubelet-arg=--max-pods=200"]]

    #expect(try MachineConfiguration.parse(fixture("machine.yaml")) == expected)
  }

  @Test func `settings from the middle of a change still open`() throws {
    let stored = try fixture("cluster-changing.json")

    let settings = try ClusterSettings.parse(stored)

    #expect(settings.apiHosts == ["10.0.0.10", "10.0.0.9", "api.example.com"])
    #expect(
      settings.masters.map { settings.flags(on: $0.name)[.apiserver] } == [["--threads=8"], ["--threads=4"]])
    #expect(
      try JSONValue.parse(settings.encoded()).encodedSorted() == JSONValue.parse(stored).encodedSorted())
  }

  @Test func `the first shared settings still open, and keep the fields of a later release`() throws {
    var stored = try JSONValue.parse(fixture("cluster.json"))
    stored["later"] = ["a": 1]

    let settings = try ClusterSettings.parse(stored.encoded())

    #expect(settings.podsOnMasters == .never && settings.certificateLifetime == .seconds(600))
    #expect(try JSONValue.parse(settings.encoded()).encodedSorted() == stored.encodedSorted())
  }
}
