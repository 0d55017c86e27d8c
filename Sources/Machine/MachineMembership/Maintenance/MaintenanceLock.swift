internal import EtcdAPI
package import EtcdClient
internal import FoundationEssentials
internal import Glibc
internal import Host
internal import MachineState

/// A key of the store that lets only one command at a time stop masters. It expires soon after its process.
package final class MaintenanceLock {
  /// Earlier releases take this key too.
  private static let key = Data("/tern/cluster/upgrade".utf8)
  private static let timeToLive: Int64 = 10

  private let client: EtcdClient
  private let holder: Data
  private var lease: (id: Int64, renewal: Task<Void, Never>)?

  /// Runs `body` with the lock. `holder` says which command runs where. Others wait for one that states its `limit`.
  package static func holding<Value>(
    as holder: String, endsWithin limit: Duration? = nil, in client: EtcdClient,
    _ body: (MaintenanceLock) async throws -> Value
  ) async throws -> Value {
    let lock = MaintenanceLock(client, holder: LockHolder(holder, process: getpid(), endsWithin: limit))
    let result: Result<Value, any Error>
    do {
      try await lock.confirm()
      result = .success(try await body(lock))
    } catch {
      result = .failure(error)
    }
    await lock.release()
    return try result.get()
  }

  private init(_ client: EtcdClient, holder: LockHolder) {
    (self.client, self.holder) = (client, Data(holder.text.utf8))
  }

  /// Call it before each restart. It takes the lock again if that has expired, as it may while the only master
  /// restarts, and throws if another process has it.
  package func confirm() async throws {
    let start = ContinuousClock.now
    var shown: Set<String> = []
    while let other = try await acquire() {
      guard ContinuousClock.now - start < .seconds(Self.timeToLive + 3) + (other.limit ?? .zero) else {
        throw CommandFailure("\(other.text) is running. Wait until it has ended, or stop it.", status: .busy)
      }
      if shown.insert(other.text).inserted {
        StandardError.print(
          "waiting for \(other.text)" + (other.limit == nil ? ", in case it was killed" : ""))
      }
      try await Task.sleep(for: .milliseconds(500))
    }
  }

  /// Returns nil if it has taken the lock, and otherwise the holder. Each call moves the key to a new lease,
  /// because the renewal of the previous lease may have failed for good.
  private func acquire() async throws -> LockHolder? {
    let stored = try await client.get(Self.key)
    if let stored, stored.value != holder { return LockHolder(stored: stored.value) }
    let id = try await client.leaseGrant(timeToLive: Self.timeToLive).id
    guard try await client.put(Self.key, holder, lease: id, ifUnchangedSince: stored?.modRevision ?? 0) else {
      return LockHolder(stored: "another command".utf8)
    }
    lease?.renewal.cancel()
    lease = (
      id, Task { [client] in await client.keepAlive(lease: id, timeToLive: MaintenanceLock.timeToLive) }
    )
    return nil
  }

  private func release() async {
    guard let lease else { return }
    lease.renewal.cancel()
    _ = try? await client.leaseRevoke(lease.id)
  }
}
