import EtcdAPI

extension MaintenanceService {
  static let routes: [Route] = [
    .unary(RPC.Maintenance.status, .user, onLearner: true, whileStarting: true, status),
    .unary(RPC.Maintenance.alarm, .user, alarm),
    .unary(RPC.Maintenance.defragment, .admin, defragment),
    .unary(RPC.Maintenance.hash, .admin, whileStarting: true, hash),
    .unary(RPC.Maintenance.hashKV, .admin, whileStarting: true, hashKV),
    .unary(RPC.Maintenance.moveLeader, .admin, moveLeader),
    .unary(RPC.Maintenance.downgrade, .admin, downgrade),
    .stream(RPC.Maintenance.snapshot, .admin, onLearner: true) {
      SnapshotCall($0.call, $0.context, $0.counters, $0.authorization)
    },
  ]
}
