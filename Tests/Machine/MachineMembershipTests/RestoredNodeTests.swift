import KubeObject
import KubeSchema
import Testing

@testable import MachineMembership

@Suite struct RestoredNodeTests {
  private func patch(forCordoned name: String, with key: String) -> JSONValue? {
    var node: JSONValue = ["spec": ["unschedulable": true]]
    node.set("metadata", "name", to: .string(name))
    node.set("metadata", "annotations", key, to: "drained")
    return RestoredNode.patch(for: node, master: "m1")
  }

  @Test(arguments: ["tern.dev/fencing-promise", "tern.dev/fencing-request", "tern.dev/fencing-witness"])
  func `a node loses its fencing annotations, and keeps its spec`(key: String) throws {
    let found = try #require(patch(forCordoned: "n1", with: key))

    #expect(found.annotations[key]?.isNull == true)
    #expect(found["spec"] == nil)
  }

  @Test(arguments: [true, false])
  func `a stored Node loses its promise and nothing else`(isProtobuf: Bool) throws {
    let kind = GroupVersionKind(apiVersion: "v1", kind: "Node")
    let type = try #require(Schema.shared.type(of: kind))
    func stored(_ annotations: JSONValue) throws -> [UInt8] {
      let node: JSONValue = [
        "metadata": ["name": "n1", "annotations": annotations], "spec": ["podCIDR": "a"],
      ]
      return isProtobuf ? try Protobuf.envelope(node, kind: kind, type: type) : node.encoded()
    }
    let clean = try stored(["other": "kept"])

    let edited = try RestoredNode.withoutFencing(stored(["other": "kept", "tern.dev/fencing-promise": "7"]))

    #expect(edited == clean)
    #expect(try RestoredNode.withoutFencing(clean) == nil)
    #expect(try RestoredNode.withoutFencing(Array("k8s:enc:secretbox:v1:key:".utf8)) == nil)
  }

  @Test func `only the master is uncordoned, and only after a drain`() throws {
    let found = try #require(patch(forCordoned: "m1", with: "tern.dev/drain"))

    #expect(found.optionalBool(at: "spec", "unschedulable") == false)
    #expect(patch(forCordoned: "n1", with: "tern.dev/drain") == nil)
    #expect(patch(forCordoned: "m1", with: "other") == nil)
  }
}
