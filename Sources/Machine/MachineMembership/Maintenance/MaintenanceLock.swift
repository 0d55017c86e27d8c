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
  /// Begins the name of a holder that ends by itself within about a minute, so that others wait for it.
  package static let briefHolderPrefix = "the end of "

  private let client: EtcdClient
  private let holder: Data
  private var lease: (id: Int64, renewal: Task<Void, Never>)?

  /// Runs `body` with the lock. `holder` says which command runs where.
  package static func holding<Value>(
    as holder: String, in client: EtcdClient, _ body: (MaintenanceLock) async throws -> Value
  ) async throws -> Value {
    let lock = MaintenanceLock(client, holder: "\(holder) (process \(getpid()))")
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

  private init(_ client: EtcdClient, holder: String) {
    (self.client, self.holder) = (client, Data(holder.utf8))
  }

  /// Call it before each restart. It takes the lock again if that has expired, as it may while the only master
  /// restarts, and throws if another process has it.
  package func confirm() async throws {
    let start = ContinuousClock.now
    var shown: Set<String> = []
    while let other = try await acquire() {
      let isBrief = other.hasPrefix(Self.briefHolderPrefix)
      guard ContinuousClock.now - start < .seconds(Self.timeToLive + (isBrief ? 90 : 3)) else {
        throw CommandFailure("\(other) is running. Wait until it has ended, or stop it.", status: .busy)
      }
      if shown.insert(other).inserted {
        StandardError.print("waiting for \(other)" + (isBrief ? "" : ", in case it was killed"))
      }
      try await Task.sleep(for: .milliseconds(500))
    }
  }

  /// Returns nil if it has taken the lock, and otherwise the holder. Each call moves the key to a new lease,
  /// because the renewal of the previous lease may have failed for good.
  private func acquire() async throws -> String? {
    let stored = try await client.get(Self.key)
    if let stored, stored.value != holder { return String(decoding: stored.value.prefix(200), as: UTF8.self) }
    let id = try await client.leaseGrant(timeToLive: Self.timeToLive).id
    guard try await client.put(Self.key, holder, lease: id, ifUnchangedSince: stored?.modRevision ?? 0) else {
      return "another command"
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
