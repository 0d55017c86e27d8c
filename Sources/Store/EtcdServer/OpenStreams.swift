import HTTP2
import NIOCore
import Synchronization

/// A call that goes on until its client or this server ends it.
protocol EndableStream: CallHandler {
  func end(_ status: GRPCStatus)
}

/// The streams that are open, so that a server that stops can end them. Once it has, there are no new ones.
final class OpenStreams: Sendable {
  private struct State {
    var isEnded = false
    var nextID: UInt64 = 0
    var ends: [UInt64: @Sendable (GRPCStatus) -> Void] = [:]
    var requiringLeader: Set<UInt64> = []
    var followingCluster: Set<UInt64> = []
  }

  private let state = Mutex(State())

  var isEnded: Bool { state.withLock { $0.isEnded } }

  /// Keeps `stream`, which lives on `loop`, until `leave`. To be called on that loop.
  /// - followsCluster: whether it waits for changes or renews leases, which a member that has withdrawn cannot do.
  func enter(
    _ stream: any EndableStream, on loop: any EventLoop, requiresLeader: Bool = false,
    followsCluster: Bool = false
  ) -> UInt64 {
    let bound = NIOLoopBound(stream, eventLoop: loop)
    let end: @Sendable (GRPCStatus) -> Void = { status in loop.execute { bound.value.end(status) } }
    let (id, isEnded) = state.withLock { state in
      state.nextID += 1
      if !state.isEnded { state.ends[state.nextID] = end }
      if requiresLeader { state.requiringLeader.insert(state.nextID) }
      if followsCluster { state.followingCluster.insert(state.nextID) }
      return (state.nextID, state.isEnded)
    }
    if isEnded { end(EtcdError.stopped) }
    return id
  }

  func leave(_ id: UInt64) {
    state.withLock { state in
      state.ends[id] = nil
      state.requiringLeader.remove(id)
      state.followingCluster.remove(id)
    }
  }

  func endThoseRequiringLeader(_ status: GRPCStatus) { end(\.requiringLeader, with: status) }

  func endThoseFollowingCluster(_ status: GRPCStatus) { end(\.followingCluster, with: status) }

  private func end(_ kind: WritableKeyPath<State, Set<UInt64>>, with status: GRPCStatus) {
    let ends = state.withLock { state in
      exchange(&state[keyPath: kind], with: []).sorted().compactMap { state.ends[$0] }
    }
    for end in ends { end(status) }
  }

  /// Ends all streams with `status`, each on its loop.
  func end(_ status: GRPCStatus) {
    let ends = state.withLock { state in
      state.isEnded = true
      defer { state.ends = [:] }
      return state.ends.sorted { $0.key < $1.key }.map(\.value)
    }
    for end in ends { end(status) }
  }
}
