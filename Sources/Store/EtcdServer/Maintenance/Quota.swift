internal import Bytes
import HTTP2
import Keyspace
import Logging
import Member
import NIOCore
import Raft
import StoreAuthorization
import Synchronization

/// The limit on the size of a member's keyspace file. Each member checks its own file before it proposes.
final class Quota: Sendable {
  /// Measuring takes system calls, so requests within this time share a measurement.
  private static let measurementLifetime = TimeAmount.milliseconds(10)

  /// Nil if there is no limit.
  let bytes: Int?
  private let size = Atomic(0)
  private let measurementExpiry = Atomic<UInt64>(0)

  init(bytes: Int?) {
    self.bytes = bytes
  }

  /// Returns whether a command of this `cost` may be proposed. If not, it raises NOSPACE and fails the call.
  func admit(cost: Int, for call: UnaryCall) -> Bool {
    guard let bytes, cost > 0 else { return true }
    let now = call.eventLoop.now
    let isFresh = now.uptimeNanoseconds < measurementExpiry.load(ordering: .relaxed)
    if isFresh, size.load(ordering: .relaxed) + cost < bytes { return true }
    measurementExpiry.store((now + Self.measurementLifetime).uptimeNanoseconds, ordering: .relaxed)
    // A store that cannot be measured fails the command itself, with the real cause.
    guard let measured = try? call.context.keyspace.store.sizes().file else { return true }
    size.store(measured, ordering: .relaxed)
    if measured + cost < bytes { return true }
    refuse(call, size: measured, quota: bytes)
    return false
  }

  /// The call fails after the alarm has been applied, so that its client finds the alarm in the list.
  private func refuse(_ call: UnaryCall, size: Int, quota: Int) {
    let context = call.context
    let system = context.keyspace.system
    let alarm = Alarm(member: context.member.identity.memberID.rawValue, kind: .noSpace)
    let status = GRPCStatus(KeyspaceError.noSpace)
    guard system.level >= .v2, !system.alarms.contains(alarm) else { return call.fail(status) }
    let command = Command.alarm(.activate, alarm)
    let bound = NIOLoopBound(call, eventLoop: call.eventLoop)
    context.member.propose(
      system.auth.isEnabled ? .asUser(.system, command) : command, timeout: call.timeout, on: call.eventLoop
    ) { outcome in
      if case .success(.system(_, changed: true)) = try? outcome.get().result {
        context.logger.error(
          """
          the keyspace has reached its quota, so the cluster refuses to store more. Compact and defragment, \
          or raise the quota; then run `etcdctl alarm disarm`
          """, metadata: ["size": "\(size)", "quota": "\(quota)"])
      }
      bound.value.fail(status)
    }
  }

  /// Estimates by how many bytes a command can grow the file.
  static func cost(of command: Command) -> Int {
    switch command {
    case .put(let put): cost(of: .put(put) as TxnRequest.Operation)
    case .txn(let txn): cost(of: .txn(txn) as TxnRequest.Operation)
    case .leaseGrant: 64
    default: 0
    }
  }

  /// `bytes` are those of the key and the value.
  static func cost(ofPut bytes: Int) -> Int { 256 + bytes }

  private static func cost(of operation: TxnRequest.Operation) -> Int {
    switch operation {
    case .put(let put): cost(ofPut: put.key.count + put.value.count)
    case .txn(let txn):
      max(txn.success.reduce(0) { $0 + cost(of: $1) }, txn.failure.reduce(0) { $0 + cost(of: $1) })
    case .range, .delete: 0
    }
  }
}
