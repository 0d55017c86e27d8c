import KubeObject
import KubeTypes
import Testing
import WireGuard

@Suite struct NodeEncryptionTests {
  private let key = NodeKey(secret: [UInt8](repeating: 7, count: NodeKey.secretBytes), nodeName: "a")

  private func node(_ report: EncryptionReport, name: String = "a", isReady: Bool = true) -> Node {
    var json: JSONValue = [
      "metadata": ["name": .string(name), "annotations": [:]],
      "status": ["conditions": [["type": "Ready", "status": isReady ? "True" : "Unknown"]]],
    ]
    for (key, value) in report.annotations where value != .null {
      json.set("metadata", "annotations", key, to: value)
    }
    return Node(json)
  }

  @Test func `a report is read as it was written, and names unreached nodes only while it prepares`() {
    let names = (0..<20).map { "n\($0)" }
    let reports = [
      EncryptionReport(), EncryptionReport(.preparing, key: key, unreached: names),
      EncryptionReport(.on, key: key, problem: String(repeating: "x", count: 999), unreached: names),
    ]

    #expect(reports.map { EncryptionReport(node($0)) } == reports)
    #expect(reports.map(\.unreached.count) == [0, 8, 0])
  }

  @Test func `each way not to follow has its obstacle`() {
    func obstacle(_ node: Node) -> NodeEncryption.Obstacle? { NodeEncryption(node)?.obstacle(to: .preparing) }
    let prepared = EncryptionReport(.preparing, key: key)

    #expect(obstacle(node(prepared)) == nil)
    #expect(obstacle(node(EncryptionReport())) == .unresponsive)
    #expect(obstacle(node(prepared, isReady: false)) == .notReady)
    #expect(obstacle(node(prepared, name: "copy")) == .unprovenKey)
    #expect(obstacle(node(EncryptionReport(.preparing, problem: "no wg"))) == .failed("no wg"))
    #expect(obstacle(node(EncryptionReport(.preparing, key: key, unreached: ["b"]))) == .unreached(["b"]))
  }

  @Test(arguments: ["tern.dev/arbiter", WellKnownKey.simulated])
  func `a node without real pods needs no key`(label: String) {
    var json: JSONValue = ["metadata": ["name": "a"]]
    json.set("metadata", "labels", label, to: "true")

    #expect(NodeEncryption(Node(json)) == nil)
  }

  @Test(arguments: [
    ("192.0.2.1:8473", true), ("[2001:db8::1]:1", true), ("2001:db8::1:1", false), ("[192.0.2.1]:1", false),
    ("192.0.2.1", false), ("192.0.2.1:0", false), ("example.com:1", false), ("(none)", false), ("[:1", false),
  ])
  func `an endpoint is an address with a port`(text: String, isValid: Bool) {
    #expect(TunnelEndpoint(text)?.text == (isValid ? text : nil))
  }

  @Test func `the status of a device leaves its private key out`() {
    let status = DeviceStatus(
      dump: "secret\town\t8473\toff\npeer\t(none)\t192.0.2.1:9\t10.244.2.0/24,fd00::/64\t1000\t1\t2\t25\n")

    #expect(status.publicKey == "own" && status.port == 8473 && !"\(status)".contains("secret"))
    #expect(status.peers["peer"]?.ranges.count == 2 && status.peers["peer"]?.endpoint?.port == 9)
    #expect(
      [1100, 2000].map { status.peers["peer"]?.hasSession(at: Timestamp(seconds: $0)) } == [true, false])
  }
}
