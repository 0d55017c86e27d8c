import EtcdAPI

extension ClusterService {
  static let routes: [Route] =
    [.unary(RPC.Cluster.memberList, .user, onLearner: true, memberList)]
    + [RPC.Cluster.memberAdd, RPC.Cluster.memberRemove, RPC.Cluster.memberUpdate, RPC.Cluster.memberPromote]
    .map {
      .unary($0, .admin, unimplemented($0.method))
    }
}
