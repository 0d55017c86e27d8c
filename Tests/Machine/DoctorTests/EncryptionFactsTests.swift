import KubeObject
import KubeTypes
import Testing
import WireGuard

@testable import Doctor

@Suite struct EncryptionFactsTests {
  @Test func `a node of an earlier release in a cluster that encrypts is an error`() throws {
    let json: JSONValue = [
      "metadata": ["name": "old"], "status": ["conditions": [["type": "Ready", "status": "True"]]],
    ]
    let node = try #require(NodeEncryption(Node(json)))

    let findings = EncryptionFacts(ownName: "a", setting: .on, nodes: [node]).findings

    let finding = try #require(findings.first)
    #expect(findings.count == 1 && finding.severity == .error && finding.remedy.contains("tern upgrade"))
    #expect(finding.problem.hasPrefix("old may still send") && finding.problem.contains("an earlier release"))
  }
}
