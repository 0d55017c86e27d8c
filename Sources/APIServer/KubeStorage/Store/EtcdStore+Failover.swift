internal import EtcdAPI
internal import EtcdClient
internal import NIOCore

extension EtcdStore {
  /// Moves all calls and watches away from a member that is known to be silent or stalled. `index` is its place
  /// among the endpoints.
  package func abandonMember(_ index: Int) {
    for lane in lanes + [monitor.reads] { lane.enterInTurn { $0.client.abandon(index) } }
    monitor.probes[index].enterInTurn { $0.client.abandon(0) }
  }

  /// Reads one member's own revision, which costs the other members nothing. `done` runs once, on an event loop. It
  /// gets nil if the member does not respond or has no leader, and 0 if it refuses the read for another reason.
  package func probeMember(_ index: Int, done: @escaping @Sendable (Int64?) -> Void) {
    monitor.probes[index].enterInTurn { inside in
      let request = StoreRequests.range([0], countsOnly: true, isSerializable: true)
      inside.client.call(RPC.KV.range, request, kind: .read) { result in
        do throws(CallFailure) {
          done(try RangeResponse(result.get()).revision)
        } catch {
          if case .refused = StoreFailure(error) { done(0) } else { done(nil) }
        }
      }
    }
  }
}
