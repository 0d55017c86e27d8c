internal import Host
internal import ObjectStorage
internal import Synchronization

/// The storage works, but does not return this object. A restore may do without it.
struct UnreadableObject: Error, CustomStringConvertible {
  let description: String
}

/// The storage as a restore sees it: reads outlast outages, and nothing can be written.
final class RetryingStore: ObjectStore {
  private let storage: any ObjectStore
  /// The uptime of the next warning. Parallel requests fail together, and only one says so.
  private let nextWarning = Mutex(Duration.zero)

  init(_ storage: any ObjectStore) { self.storage = storage }

  /// This is a restore's first request, so a server that is absent or refuses it is most likely a mistake in the flags.
  func list(prefix: String) async throws -> [String: Int] {
    var retries = ReadRetries()
    while true {
      do { return try await storage.list(prefix: prefix) } catch let error as StorageOutage {
        guard try await waits(after: .outage, error, &retries) else { throw error }
      }
    }
  }

  func read(_ name: String, range: Range<Int>) async throws -> [UInt8] {
    var retries = ReadRetries()
    while true {
      do { return try await storage.read(name, range: range) } catch {
        let outage = error as? StorageOutage
        let listing = outage?.isInternalError == false ? nil : try? await storage.list(prefix: name)
        let ifListed: ReadRetries.Fault = outage == nil ? .refusal : .internalError
        let fault: ReadRetries.Fault = listing.map { $0[name] == nil ? .permanent : ifListed } ?? .outage
        if try await waits(after: fault, error, &retries) { continue }
        throw fault == .outage ? error : UnreadableObject(description: "cannot be read: \(error)")
      }
    }
  }

  func upload(file: String, as name: String) { preconditionFailure("a restore uploads \(name)") }
  func delete(_ name: String) { preconditionFailure("a restore deletes \(name)") }

  private func waits(after fault: ReadRetries.Fault, _ error: any Error, _ retries: inout ReadRetries)
    async throws -> Bool
  {
    try Task.checkCancellation()
    let now = Clocks.uptime
    guard let delay = retries.delay(after: fault, at: now) else { return false }
    nextWarning.withLock { due in
      guard now >= due else { return }
      due = now + .seconds(10)
      let minutes = ReadRetries.longestOutage.components.seconds / 60
      StandardError.print(
        "warning: trying again\(fault == .outage ? " for up to \(minutes) minutes" : ""): \(error)")
    }
    try await Task.sleep(for: delay * Double.random(in: 0.5...1))
    return true
  }
}
