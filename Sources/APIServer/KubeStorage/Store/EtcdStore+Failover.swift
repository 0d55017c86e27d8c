internal import EtcdClient

extension EtcdStore {
  /// Moves all calls and watches away from a member that is known to be silent. `index` is its place among the
  /// endpoints.
  package func abandonMember(_ index: Int) {
    for lane in lanes + [monitor.reads] { lane.enterInTurn { $0.client.abandon(index) } }
  }
}
