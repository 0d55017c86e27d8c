import EtcdAPI
import SwiftProtobuf

extension GatewayRoute {
  /// The routes by their paths below `/v3/`.
  package static let all: [String: GatewayRoute] = {
    var routes: [String: GatewayRoute] = [:]
    func add(_ rpc: RPC, _ request: any Message.Type, _ response: any Message.Type, _ paths: String...) {
      for path in paths { routes[path] = GatewayRoute(rpc: rpc, request: request, response: response) }
    }
    add(RPC.KV.range, Etcdserverpb_RangeRequest.self, Etcdserverpb_RangeResponse.self, "kv/range")
    add(RPC.KV.put, Etcdserverpb_PutRequest.self, Etcdserverpb_PutResponse.self, "kv/put")
    add(
      RPC.KV.deleteRange, Etcdserverpb_DeleteRangeRequest.self, Etcdserverpb_DeleteRangeResponse.self,
      "kv/deleterange")
    add(RPC.KV.txn, Etcdserverpb_TxnRequest.self, Etcdserverpb_TxnResponse.self, "kv/txn")
    add(
      RPC.KV.compact, Etcdserverpb_CompactionRequest.self, Etcdserverpb_CompactionResponse.self,
      "kv/compaction")
    add(RPC.Watch.watch, Etcdserverpb_WatchRequest.self, Etcdserverpb_WatchResponse.self, "watch")
    add(
      RPC.Lease.leaseGrant, Etcdserverpb_LeaseGrantRequest.self, Etcdserverpb_LeaseGrantResponse.self,
      "lease/grant")
    add(
      RPC.Lease.leaseRevoke, Etcdserverpb_LeaseRevokeRequest.self, Etcdserverpb_LeaseRevokeResponse.self,
      "lease/revoke", "kv/lease/revoke")
    add(
      RPC.Lease.leaseKeepAlive, Etcdserverpb_LeaseKeepAliveRequest.self,
      Etcdserverpb_LeaseKeepAliveResponse.self, "lease/keepalive")
    add(
      RPC.Lease.leaseTimeToLive, Etcdserverpb_LeaseTimeToLiveRequest.self,
      Etcdserverpb_LeaseTimeToLiveResponse.self, "lease/timetolive", "kv/lease/timetolive")
    add(
      RPC.Lease.leaseLeases, Etcdserverpb_LeaseLeasesRequest.self, Etcdserverpb_LeaseLeasesResponse.self,
      "lease/leases", "kv/lease/leases")
    add(
      RPC.Cluster.memberAdd, Etcdserverpb_MemberAddRequest.self, Etcdserverpb_MemberAddResponse.self,
      "cluster/member/add")
    add(
      RPC.Cluster.memberRemove, Etcdserverpb_MemberRemoveRequest.self, Etcdserverpb_MemberRemoveResponse.self,
      "cluster/member/remove")
    add(
      RPC.Cluster.memberUpdate, Etcdserverpb_MemberUpdateRequest.self, Etcdserverpb_MemberUpdateResponse.self,
      "cluster/member/update")
    add(
      RPC.Cluster.memberList, Etcdserverpb_MemberListRequest.self, Etcdserverpb_MemberListResponse.self,
      "cluster/member/list")
    add(
      RPC.Cluster.memberPromote, Etcdserverpb_MemberPromoteRequest.self,
      Etcdserverpb_MemberPromoteResponse.self, "cluster/member/promote")
    add(
      RPC.Maintenance.alarm, Etcdserverpb_AlarmRequest.self, Etcdserverpb_AlarmResponse.self,
      "maintenance/alarm")
    add(
      RPC.Maintenance.status, Etcdserverpb_StatusRequest.self, Etcdserverpb_StatusResponse.self,
      "maintenance/status")
    add(
      RPC.Maintenance.defragment, Etcdserverpb_DefragmentRequest.self, Etcdserverpb_DefragmentResponse.self,
      "maintenance/defragment")
    add(
      RPC.Maintenance.hash, Etcdserverpb_HashRequest.self, Etcdserverpb_HashResponse.self, "maintenance/hash")
    add(
      RPC.Maintenance.hashKV, Etcdserverpb_HashKVRequest.self, Etcdserverpb_HashKVResponse.self,
      "maintenance/hashkv")
    add(
      RPC.Maintenance.snapshot, Etcdserverpb_SnapshotRequest.self, Etcdserverpb_SnapshotResponse.self,
      "maintenance/snapshot")
    add(
      RPC.Maintenance.moveLeader, Etcdserverpb_MoveLeaderRequest.self, Etcdserverpb_MoveLeaderResponse.self,
      "maintenance/transfer-leadership")
    add(
      RPC.Maintenance.downgrade, Etcdserverpb_DowngradeRequest.self, Etcdserverpb_DowngradeResponse.self,
      "maintenance/downgrade")
    add(
      RPC.Auth.authEnable, Etcdserverpb_AuthEnableRequest.self, Etcdserverpb_AuthEnableResponse.self,
      "auth/enable")
    add(
      RPC.Auth.authDisable, Etcdserverpb_AuthDisableRequest.self, Etcdserverpb_AuthDisableResponse.self,
      "auth/disable")
    add(
      RPC.Auth.authStatus, Etcdserverpb_AuthStatusRequest.self, Etcdserverpb_AuthStatusResponse.self,
      "auth/status")
    add(
      RPC.Auth.authenticate, Etcdserverpb_AuthenticateRequest.self, Etcdserverpb_AuthenticateResponse.self,
      "auth/authenticate")
    add(
      RPC.Auth.userAdd, Etcdserverpb_AuthUserAddRequest.self, Etcdserverpb_AuthUserAddResponse.self,
      "auth/user/add")
    add(
      RPC.Auth.userGet, Etcdserverpb_AuthUserGetRequest.self, Etcdserverpb_AuthUserGetResponse.self,
      "auth/user/get")
    add(
      RPC.Auth.userList, Etcdserverpb_AuthUserListRequest.self, Etcdserverpb_AuthUserListResponse.self,
      "auth/user/list")
    add(
      RPC.Auth.userDelete, Etcdserverpb_AuthUserDeleteRequest.self, Etcdserverpb_AuthUserDeleteResponse.self,
      "auth/user/delete")
    add(
      RPC.Auth.userChangePassword, Etcdserverpb_AuthUserChangePasswordRequest.self,
      Etcdserverpb_AuthUserChangePasswordResponse.self, "auth/user/changepw")
    add(
      RPC.Auth.userGrantRole, Etcdserverpb_AuthUserGrantRoleRequest.self,
      Etcdserverpb_AuthUserGrantRoleResponse.self, "auth/user/grant")
    add(
      RPC.Auth.userRevokeRole, Etcdserverpb_AuthUserRevokeRoleRequest.self,
      Etcdserverpb_AuthUserRevokeRoleResponse.self, "auth/user/revoke")
    add(
      RPC.Auth.roleAdd, Etcdserverpb_AuthRoleAddRequest.self, Etcdserverpb_AuthRoleAddResponse.self,
      "auth/role/add")
    add(
      RPC.Auth.roleGet, Etcdserverpb_AuthRoleGetRequest.self, Etcdserverpb_AuthRoleGetResponse.self,
      "auth/role/get")
    add(
      RPC.Auth.roleList, Etcdserverpb_AuthRoleListRequest.self, Etcdserverpb_AuthRoleListResponse.self,
      "auth/role/list")
    add(
      RPC.Auth.roleDelete, Etcdserverpb_AuthRoleDeleteRequest.self, Etcdserverpb_AuthRoleDeleteResponse.self,
      "auth/role/delete")
    add(
      RPC.Auth.roleGrantPermission, Etcdserverpb_AuthRoleGrantPermissionRequest.self,
      Etcdserverpb_AuthRoleGrantPermissionResponse.self, "auth/role/grant")
    add(
      RPC.Auth.roleRevokePermission, Etcdserverpb_AuthRoleRevokePermissionRequest.self,
      Etcdserverpb_AuthRoleRevokePermissionResponse.self, "auth/role/revoke")
    add(RPC.Lock.lock, V3lockpb_LockRequest.self, V3lockpb_LockResponse.self, "lock/lock")
    add(RPC.Lock.unlock, V3lockpb_UnlockRequest.self, V3lockpb_UnlockResponse.self, "lock/unlock")
    add(
      RPC.Election.campaign, V3electionpb_CampaignRequest.self, V3electionpb_CampaignResponse.self,
      "election/campaign")
    add(
      RPC.Election.proclaim, V3electionpb_ProclaimRequest.self, V3electionpb_ProclaimResponse.self,
      "election/proclaim")
    add(
      RPC.Election.leader, V3electionpb_LeaderRequest.self, V3electionpb_LeaderResponse.self,
      "election/leader")
    add(
      RPC.Election.observe, V3electionpb_LeaderRequest.self, V3electionpb_LeaderResponse.self,
      "election/observe")
    add(
      RPC.Election.resign, V3electionpb_ResignRequest.self, V3electionpb_ResignResponse.self,
      "election/resign")
    return routes
  }()
}
