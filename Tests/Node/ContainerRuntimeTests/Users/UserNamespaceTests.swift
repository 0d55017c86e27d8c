import CRI
import Kubelet
import SwiftProtobuf
import Testing

@testable import ContainerRuntime

@Suite struct UserNamespaceTests {
  private func files(in scratch: Scratch, idsPerPod: Int = 65536) -> UserNamespaceFiles {
    UserNamespaceFiles(
      rootDirectory: scratch.path, idsPerPod: idsPerPod, configurationDirectory: scratch.path,
      slot: { _ in 0 })
  }

  @Test func `the first pods of two nodes get different ranges`() throws {
    let nodes = [try Scratch(), try Scratch()]

    let ranges = try zip(nodes, ["a", "b"]).map { node, uid in
      try UserNamespaceFiles(rootDirectory: node.path, idsPerPod: 65536, configurationDirectory: node.path)
        .allocate(podUID: uid)
    }

    #expect(!ranges[0].overlaps(ranges[1]))
  }

  @Test func `the search wraps around at the pool's end`() throws {
    let entry = "kubelet:65536:131072\n"
    let pool = try IDPool(subuid: entry, subgid: entry, idsPerPod: 65536)

    #expect(try pool.firstFree(besides: [131072..<196608], from: 3) == 65536..<131072)
  }

  @Test func `features whose gates are off are missing, whatever the runtime has`() {
    var runtime = RuntimeDescription()
    let response = CRIStatusResponse.with {
      $0.runtimeHandlers = [.with { $0.features.userNamespaces = true }]
    }
    #expect(runtime.status(response).handlers.map(\.supportsUserNamespaces) == [true])

    runtime.disabledGates = [.userNamespaces, .imageVolume]

    #expect(runtime.status(response).handlers.map(\.supportsUserNamespaces) == [false])
    #expect(runtime.imageVolumeProblem(withSubPath: false)?.contains("ImageVolume") == true)
  }

  @Test func `a pod keeps its range under other settings, and a released one is used again`() throws {
    let scratch = try Scratch()
    let first = try ["a", "b"].map(files(in: scratch).allocate)

    let later = try ["b", "c"].map(files(in: scratch, idsPerPod: 131072).allocate)
    files(in: scratch).release(podUID: "a")

    #expect(first == [65536..<131072, 131072..<196608] && later == [first[1], 262144..<393216])
    #expect(try files(in: scratch).allocate(podUID: "d") == first[0])
  }

  @Test func `the subordinate IDs of other users are left alone`() throws {
    let scratch = try Scratch(files: ["subgid": "# note\nann:100000:65536\n"])

    #expect(try files(in: scratch).allocate(podUID: "a") == 196608..<262144)
  }

  @Test func `the entry for kubelet bounds the pool`() throws {
    let entry = "kubelet:1048576:65536\n"
    let scratch = try Scratch(files: ["subuid": entry, "subgid": entry])

    #expect(try files(in: scratch).allocate(podUID: "a") == 1_048_576..<1_114_112)
    #expect(throws: RuntimeFailure.self) { try files(in: scratch).allocate(podUID: "b") }
  }

  @Test(arguments: [
    ["subuid": "kubelet:65536:65536"], ["subuid": "kubelet:0:131072", "subgid": "kubelet:0:131072"],
    ["subuid": "kubelet:x", "subgid": "kubelet:x"], ["pods/other/userns": "{"],
  ])
  func `no range is given out that could be the host's or another pod's`(contents: [String: String]) throws {
    let scratch = try Scratch(files: contents)

    #expect(throws: RuntimeFailure.self) { try files(in: scratch).allocate(podUID: "a") }
    #expect(scratch.text("pods/a/userns") == nil)
  }
}
