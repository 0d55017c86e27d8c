import KubeObject
import KubeTypes
import MachineState
import Testing
import WireGuard

@testable import MachineSetup

@Suite struct EncryptionProgressTests {
  private func node(_ name: String, problem: String? = nil, unreached: [String] = []) throws -> NodeEncryption
  {
    let key = NodeKey(secret: [UInt8](repeating: 7, count: NodeKey.secretBytes), nodeName: name)
    var json: JSONValue = [
      "metadata": ["name": .string(name)], "status": ["conditions": [["type": "Ready", "status": "True"]]],
    ]
    let report = EncryptionReport(.preparing, key: key, problem: problem, unreached: unreached)
    for (key, value) in report.annotations where value != .null {
      json.set("metadata", "annotations", key, to: value)
    }
    return try #require(NodeEncryption(Node(json)))
  }

  @Test func `a node without a tunnel is named alone, and is not waited for`() throws {
    let nodes = [try node("a", unreached: ["b"]), try node("b", problem: "no wg\nInstall it.")]

    let progress = EncryptionProgress(of: nodes, toward: .preparing)

    #expect(!progress.isComplete && progress.awaited == [])
    #expect(progress.lines == "  b cannot set up WireGuard: no wg. Install it.")
  }

  @Test func `a missing handshake is waited for`() throws {
    let progress = EncryptionProgress(
      of: [try node("a", unreached: ["b"]), try node("b")], toward: .preparing)

    #expect(progress.awaited == ["a"] && progress.lines.contains("a gets no WireGuard handshake with b"))
  }

  @Test func `a restore says that it leaves pod traffic in clear`() {
    var settings = ClusterSettings(name: "a", masters: [])
    let inClear = SetupReport.note(onRestored: settings)
    settings.podEncryption = .on

    #expect(inClear?.hasPrefix("Pod traffic is not encrypted") == true)
    #expect(SetupReport.note(onRestored: settings) == nil)
  }
}
