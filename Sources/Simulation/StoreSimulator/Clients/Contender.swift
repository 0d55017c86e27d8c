internal import Bytes
internal import EtcdAPI
internal import EtcdClient
internal import HTTP2
internal import SwiftProtobuf

#if canImport(FoundationEssentials)
  internal import FoundationEssentials
#else
  internal import Foundation
#endif

/// A client that competes for one name through the Lock and the Election service. After a failure it often asks another
/// member with the same lease, while its earlier call may still be waiting.
///
/// MutualExclusion: a response names a key as the holder only if `LockModel` agrees, at that response's revision.
final class Contender {
  private unowned let world: World
  private let console: Console
  private var random: SplitMix64
  private var lease: Int64
  private let name = Data(LockModel.name)

  init(_ world: World, number: Int, random: SplitMix64) {
    self.world = world
    self.random = random
    console = Console(world, random: self.random.split())
    lease = Int64(number + 1) << 40
  }

  func start() {
    lease += 1
    let request = Etcdserverpb_LeaseGrantRequest.with {
      ($0.id, $0.ttl) = (lease, Int64(2 + random.below(5)))
    }
    call(RPC.Lease.leaseGrant, request) { [self] (_: Etcdserverpb_LeaseGrantResponse) in compete() }
  }

  private func compete() {
    if random.chance(0.5) { lock() } else { campaign() }
  }

  private func lock() {
    let request = V3lockpb_LockRequest.with { ($0.name, $0.lease) = (name, lease) }
    call(RPC.Lock.lock, request) { [self] (won: V3lockpb_LockResponse) in
      check(won.key, at: won.header.revision)
      world.coverage.reach(.lockAcquired)
      let request = V3lockpb_UnlockRequest.with { $0.key = won.key }
      call(RPC.Lock.unlock, request) { [self] (_: V3lockpb_UnlockResponse) in compete() }
    }
  }

  private func campaign() {
    let request = V3electionpb_CampaignRequest.with { ($0.name, $0.lease) = (name, lease) }
    call(RPC.Election.campaign, request) { [self] (won: V3electionpb_CampaignResponse) in
      // As in etcd, the header is from when the candidate joined the queue.
      check(won.leader.key, at: won.header.revision, orLater: true)
      world.coverage.reach(.campaignWon)
      let request = V3electionpb_ProclaimRequest.with { ($0.leader, $0.value) = (won.leader, name) }
      call(RPC.Election.proclaim, request) { [self] (response: V3electionpb_ProclaimResponse) in
        check(won.leader.key, at: response.header.revision)
        resign(won.leader)
      }
    }
  }

  private func resign(_ leader: V3electionpb_LeaderKey) {
    let request = V3electionpb_ResignRequest.with { $0.leader = leader }
    call(RPC.Election.resign, request) { [self] (_: V3electionpb_ResignResponse) in
      let request = V3electionpb_LeaderRequest.with { $0.name = name }
      call(RPC.Election.leader, request) { [self] (next: V3electionpb_LeaderResponse) in
        check(next.kv.key, at: next.header.revision)
        compete()
      }
    }
  }

  private func check(_ key: Data, at revision: Int64, orLater: Bool = false) {
    guard !world.truth.lock.wasHeld(by: [UInt8](key), within: revision...(orLater ? .max : revision)) else {
      return
    }
    world.violated(
      "MutualExclusion",
      "\(String(decoding: key, as: UTF8.self)) did not hold the lock at revision \(revision)")
  }

  private func call<Response: Message>(_ rpc: RPC, _ request: any Message, then: @escaping (Response) -> Void)
  {
    world.timeline.plan(after: random.next() % 400_000_000) { [self] in
      guard !world.nemesis.isStopped else { return }
      console.call(rpc, request) { [self] status, bytes in
        if status.code == .ok, let response = try? ProtobufBytes.decode(Response.self, bytes) {
          return then(response)
        }
        if random.chance(0.5) { compete() } else { start() }
      }
    }
  }
}
