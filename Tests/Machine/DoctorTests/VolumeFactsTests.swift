import KubeObject
import Testing

@testable import Doctor

@Suite struct VolumeFactsTests {
  private var facts = VolumeFacts(now: Timestamp(seconds: 10_000))

  init() throws {
    let text = """
      spec:
        claimRef: {namespace: shop, name: data}
        local: {path: /volumes/a}
        nodeAffinity:
          required:
            nodeSelectorTerms: [matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [host]}]]
      status: {phase: Bound}
      """
    facts.volumes = [try #require(VolumeFacts.LocalVolume(YAML.parse(Array(text.utf8))))]
    facts.nodes = ["host": "node-1"]
  }

  @Test mutating func `a claim whose directory is missing is named`() {
    facts.missingHere = ["shop/data"]

    #expect(
      facts.findings.map(\.problem) == ["the data of the claim shop/data is gone: node-1 has no /volumes/a"])
  }

  @Test mutating func `a claim whose node has left is named`() {
    facts.nodes = [:]

    #expect(facts.findings.first?.problem.contains("shop/data is on host") == true)
  }

  @Test(arguments: [("node-1", 9_900, true), ("node-1", 5_000, false), ("node-2", 9_900, false)])
  mutating func `only a recent event of the volume's node counts`(node: String, seconds: Int, counts: Bool) {
    facts.events = [
      [
        "source": ["host": .string(node)], "message": #"path "/volumes/a" does not exist"#,
        "lastTimestamp": .string(Timestamp(seconds: Int64(seconds)).text),
      ]
    ]

    #expect(facts.findings.map(\.severity) == [counts ? .warning : .ok])
  }
}
