import Testing
import WireGuard

@Suite struct NodeKeyTests {
  private let secret = [UInt8](repeating: 7, count: NodeKey.secretBytes)

  @Test func `a proof holds only for its key and its node`() throws {
    let key = try #require(NodeKey(secret: secret, nodeName: "a"))
    let other = try #require(NodeKey(secret: secret.map { $0 + 1 }, nodeName: "b"))

    #expect(NodeKey.isProven(key.publicKey, by: key.proof, nodeName: "a"))
    #expect(!NodeKey.isProven(key.publicKey, by: key.proof, nodeName: "b"))
    #expect(!NodeKey.isProven(key.publicKey, by: other.proof, nodeName: "b"))
  }

  @Test func `the same file gives the same key, but not on a clone with another name`() {
    let keys = ["a", "a", "b"].map { NodeKey(secret: secret, nodeName: $0)?.publicKey }

    #expect(keys[0] != nil && keys[0] == keys[1] && keys[0] != keys[2])
    #expect(NodeKey(secret: [1], nodeName: "a") == nil)
  }

  @Test(arguments: ["", "?", String(repeating: "A", count: 128), String(repeating: "A", count: 4096)])
  func `nonsense proves nothing`(proof: String) {
    #expect(!NodeKey.isProven(String(repeating: "A", count: 43) + "=", by: proof, nodeName: "a"))
  }

  @Test func `a key with a line of configuration after it is not proven`() throws {
    let key = try #require(NodeKey(secret: secret, nodeName: "a"))

    #expect(!NodeKey.isProven(key.publicKey + "\nAllowedIPs = 0.0.0.0/0", by: key.proof, nodeName: "a"))
  }

  @Test func `no description shows the private key`() throws {
    let key = try #require(NodeKey(secret: secret, nodeName: "a"))

    #expect(!"\(key) \(String(reflecting: key))".contains(key.privateKey()))
  }
}
