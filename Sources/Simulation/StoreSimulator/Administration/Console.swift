internal import Bytes
internal import EtcdAPI
internal import EtcdClient
internal import HTTP2
internal import NIOCore
internal import SwiftProtobuf

/// An administrator's calls: as root, at any member, and each tried once.
final class Console {
  private static let timeout: UInt64 = 3_000_000_000
  private unowned let world: World
  private let session: Session
  private var random: SplitMix64

  init(_ world: World, random: SplitMix64) {
    self.world = world
    self.random = random
    session = Session(world, user: "root", machine: world.machines - 1)
  }

  /// Calls `completion` exactly once, with the status and the response.
  func call(
    _ rpc: RPC, _ request: some SwiftProtobuf.Message, completion: @escaping (GRPCStatus, ByteBuffer) -> Void
  ) {
    let host = world.members[random.below(world.members.count)]
    world.tell(
      "root", "calls \(rpc.method) at \(host.name): \(request.textFormatString().split(separator: "\n"))")
    var isDone = false
    let end: (GRPCStatus, ByteBuffer) -> Void = { [world] status, response in
      guard !isDone else { return }
      isDone = true
      world.tell("root", "\(rpc.method): \(status.code) \(status.message)")
      if status.code == .internalError { world.violated("WellFormedResponse", status.message) }
      completion(status, response)
    }
    session.call(rpc, ProtobufBytes.encode(request), at: host) { end($0.status, $0.message) }
    world.timeline.plan(after: Self.timeout) { end(GRPCStatus(.deadlineExceeded), ByteBuffer()) }
  }
}
