import KubeObject
import KubeSchema
import KubeTypes
import Testing

@testable import ComponentHost

@Suite struct HeldFramesTests {
  private func frame(_ type: String, uid: String, version: Int, padding: Int = 0) throws -> ArraySlice<UInt8>
  {
    let pod = Pod.with {
      ($0.metadata.name, $0.metadata.uid, $0.metadata.resourceVersion) = ("web", uid, String(version))
      $0.spec.hostname = String(repeating: "x", count: padding)
    }
    let object = try Protobuf.envelope(pod.json, kind: Pod.groupVersionKind, type: Pod.type)
    return
      (Protobuf.field(1, ArraySlice(type.utf8)) + Protobuf.field(2, Protobuf.field(1, object[...])[...]))[...]
  }

  @Test func `only the last event of each object is kept, in the order of the versions`() throws {
    let frames = [
      try frame("ADDED", uid: "a", version: 1), try frame("ADDED", uid: "b", version: 2),
      try frame("MODIFIED", uid: "b", version: 3), try frame("DELETED", uid: "a", version: 4),
      try frame("ADDED", uid: "c", version: 5),
    ]
    var held = HeldFrames()

    let areHeld = frames.map { held.hold($0) }

    #expect(!areHeld.contains(false))
    #expect(held.take() == Array(frames[2...]))
    #expect(held.isEmpty)
  }

  @Test func `bookmarks, errors, damaged frames and too many bytes are not held`() throws {
    let whole = try frame("ADDED", uid: "a", version: 1)
    let frames =
      [
        try frame("BOOKMARK", uid: "a", version: 1), try frame("ERROR", uid: "a", version: 1),
        try frame("ADDED", uid: "", version: 1), try frame("ADDED", uid: "a", version: 1, padding: 4 << 20),
      ] + whole.indices.map { whole[..<$0] }
    var held = HeldFrames()

    let areHeld = frames.map { held.hold($0) }

    #expect(!areHeld.contains(true))
    #expect(held.isEmpty)
  }
}
