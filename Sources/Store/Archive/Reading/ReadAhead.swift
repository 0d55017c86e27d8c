internal import DequeModule

/// Runs downloads in parallel, and returns their results in order. Those that are not taken are cancelled with it.
///
/// Invariant: the downloads that have begun and are not yet taken are within both limits, or there is only one.
final class ReadAhead<Item: Sendable, Value: Sendable> {
  /// A `WebClient` keeps 25 connections to a host. At 50 ms a request, this reads 480 objects a second.
  static var maxCount: Int { 24 }

  private let maxBytes: Int
  private let size: (Item) -> Int
  private let load: @Sendable (Item) async throws -> Value
  private var waiting: ArraySlice<Item>
  private var running: Deque<(bytes: Int, task: Task<Value, any Error>)> = []
  private var bytes = 0

  init(
    _ items: [Item], maxBytes: Int, size: @escaping (Item) -> Int,
    load: @escaping @Sendable (Item) async throws -> Value
  ) {
    (waiting, self.maxBytes, self.size, self.load) = (items[...], maxBytes, size, load)
  }

  deinit { for (_, task) in running { task.cancel() } }

  /// It is called at most once for each item.
  func next() async throws -> Value {
    while let item = waiting.first,
      running.isEmpty || (running.count < Self.maxCount && size(item) <= maxBytes - bytes)
    {
      running.append((size(item), Task { [load] in try await load(item) }))
      bytes += size(waiting.removeFirst())
    }
    assert(
      running.count == 1 || (running.count <= Self.maxCount && bytes <= maxBytes), "too much is read ahead")
    let (count, task) = running.removeFirst()
    bytes -= count
    return try await withTaskCancellationHandler {
      try await task.value
    } onCancel: {
      task.cancel()
    }
  }
}
