import ControllerRuntime
import KubeObject
import Testing

@testable import NodeLiveness

@Suite struct NodePatchesTests {
  private var patches = NodePatches()

  @discardableResult
  private mutating func send(to names: [String] = ["a"], version: String = "1", at milliseconds: Int)
    -> [APIRequest]
  {
    let patch = NodePatches.Patch(resourceVersion: version, field: .labels, key: "key", value: nil)
    let wanted = Dictionary(uniqueKeysWithValues: names.map { ($0, patch) })
    return patches.send(wanted, at: .milliseconds(milliseconds)).requests
  }

  @Test mutating func `a patch names the version, and removes a key with null`() throws {
    let requests = send(version: "7", at: 0)

    let body = try #require(requests.first?.body)
    #expect(requests.map(\.description) == ["patch nodes a"])
    #expect(body.resourceVersion == "7")
    #expect(body.at("metadata", "labels", "key")?.isNull == true)
  }

  @Test mutating func `a patch without a response is repeated for as long as it is wanted`() {
    let counts = [0, 10, 100].map { send(at: $0).count }
    send(to: [], at: 110)

    #expect(counts == [1, 0, 1])
    #expect(patches.deadline == nil)
  }

  @Test(arguments: [true, false])
  mutating func `after a success or a conflict it waits for the next version`(succeeds: Bool) {
    let conflict = APIStatus(code: 409, reason: "Conflict", message: "the Node has changed")
    send(at: 0)

    _ = patches.receive(succeeds ? .success(.null) : .failure(conflict), to: RequestID(1), at: .zero)
    let counts = ["1", "2"].map { send(version: $0, at: 1000).count }

    #expect(counts == [0, 1])
  }

  @Test mutating func `a lasting refusal is retried, and logged once`() {
    let refusal = APIStatus(code: 403, reason: "Forbidden", message: "denied")
    var (sent, warnings) = (0, 0)

    for id in 1...3 {
      sent += send(at: id * 10_000).count
      warnings += patches.receive(.failure(refusal), to: RequestID(id), at: .seconds(id * 10)).count
    }

    #expect(sent == 3 && warnings == 1)
  }

  @Test mutating func `patches beyond the limit wait for a response, without a timer`() {
    let names = (100..<200).map { "node-\($0)" }
    let first = send(to: names, at: 0)
    #expect(first.count == 64 && patches.deadline == nil)

    _ = patches.receive(.success(.null), to: RequestID(1), at: .zero)
    let next = send(to: names, at: 0)

    #expect(next.map(\.name) == ["node-164"])
  }
}
