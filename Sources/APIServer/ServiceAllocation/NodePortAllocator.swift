internal import Bytes
internal import KubeObject
internal import KubeStorage

/// The node ports that are taken, in one object that all replicas write. What this replica wants to change at
/// a time goes into one write, so that a burst of services isn't as many writes that get into each other's
/// way.
actor NodePortAllocator {
  /// Changes the ports, or refuses to and leaves them as they are. It runs again when another replica came
  /// first.
  typealias Order = @Sendable (inout PortBitmap) -> Result<PortPlan, APIStatus>

  private let store: any ObjectStore
  private let key: [UInt8]
  private let environment: AllocationEnvironment
  private let ports: ClosedRange<Int>
  private var waiting: [(order: Order, done: CheckedContinuation<Result<PortPlan, APIStatus>, Never>)] = []
  private var isWriting = false
  /// As it was seen last, which spares reading it. The store tells when it is outdated.
  private var known: StoredObject?

  init(
    _ store: any ObjectStore, key: [UInt8], _ ports: ClosedRange<Int>, _ environment: AllocationEnvironment
  ) {
    self.store = store
    self.key = key
    self.ports = ports
    self.environment = environment
  }

  @discardableResult
  func carryOut(_ order: @escaping Order) async throws(APIStatus) -> PortPlan {
    let result = await withCheckedContinuation { done in
      waiting.append((order, done))
      if !isWriting {
        isWriting = true
        Task(executorPreference: environment.executor) { await self.work() }
      }
    }
    return try result.get()
  }

  private func work() async {
    while !waiting.isEmpty {
      let batch = waiting
      waiting = []
      let results: [Result<PortPlan, APIStatus>]
      do throws(APIStatus) {
        results = try await write(batch.map(\.order))
      } catch {
        // A closure that captures the error crashes Swift 6.2.3.
        results = Array(repeating: .failure(error), count: batch.count)
      }
      for (item, result) in zip(batch, results) { item.done.resume(returning: result) }
    }
    isWriting = false
  }

  private func write(_ orders: [Order]) async throws(APIStatus) -> [Result<PortPlan, APIStatus>] {
    var isFresh = known == nil
    var stored = known
    if isFresh { stored = try await read() }
    while true {
      let before = try bitmap(stored)
      var after = before
      let results = orders.map { order in
        var changed = after
        let result = order(&changed)
        if case .success = result { after = changed }
        return result
      }
      let isRefused = results.contains { if case .failure = $0 { true } else { false } }
      if !isFresh, isRefused || after == before {
        // No write proves what was known: a port may be free by now.
        stored = try await read()
        isFresh = true
        continue
      }
      if after == before { return results }
      switch try await write(after, over: stored) {
      case .done(let written):
        known = written
        return results
      case .conflict(let current):
        stored = current
        isFresh = true
      }
    }
  }

  private func read() async throws(APIStatus) -> StoredObject? {
    do throws(StoreFailure) {
      known = try await store.get(key).object
      return known
    } catch {
      throw APIStatus(error, "failed to allocate a nodePort")
    }
  }

  /// An empty one where there is none yet.
  private func bitmap(_ stored: StoredObject?) throws(APIStatus) -> PortBitmap {
    guard let stored else { return PortBitmap(ports) }
    guard let found = Self.bitmap(stored, ports) else {
      known = nil
      throw .internalError(
        "failed to allocate a nodePort: the provided range does not match the current range")
    }
    return found
  }

  /// Writes the ports as `change` leaves them, unless another replica writes first: then nothing, and false.
  /// What is there of another range than this replica's is given as an empty one.
  func replace(
    _ change: @Sendable (inout PortBitmap) async throws(APIStatus) -> Void
  ) async throws(APIStatus) -> Bool {
    let stored = try await read()
    let before = stored.flatMap { Self.bitmap($0, ports) }
    var after = before ?? PortBitmap(ports)
    try await change(&after)
    if before == after { return true }
    guard case .done(let written) = try await write(after, over: stored) else { return false }
    known = written
    return true
  }

  /// nil where it is of another range.
  private static func bitmap(_ stored: StoredObject, _ ports: ClosedRange<Int>) -> PortBitmap? {
    guard let object = StoredForm.decode(stored.value, StoredForm.ports) else { return nil }
    let data = Base64.decode(Array((object["data"]?.string ?? "").utf8)) ?? []
    return PortBitmap(ports, range: object["range"]?.string ?? "", bytes: data)
  }

  private func write(_ bitmap: PortBitmap, over stored: StoredObject?) async throws(APIStatus) -> Written {
    let value = try StoredForm.encode(object(bitmap), StoredForm.ports)
    do throws(StoreFailure) {
      let outcome =
        if let stored {
          try await store.update(key, value: value, at: stored.modRevision, ttl: nil)
        } else {
          try await store.create(key, value: value, ttl: nil)
        }
      switch outcome {
      case .done(let revision):
        return .done(
          StoredObject(
            key: key, value: value, modRevision: revision,
            createRevision: stored?.createRevision ?? revision))
      case .conflict(let current): return .conflict(current)
      }
    } catch {
      // It may have been written.
      known = nil
      throw APIStatus(error, "failed to allocate a nodePort")
    }
  }

  private enum Written {
    case done(StoredObject)
    case conflict(StoredObject?)
  }

  private func object(_ bitmap: PortBitmap) -> JSONValue {
    [
      "metadata": [:],
      "range": .string(bitmap.text), "data": .string(Base64.encode(bitmap.bytes)),
    ]
  }
}
