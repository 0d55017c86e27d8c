internal import KubeSchema
internal import Synchronization

/// Numbers the formats in which the objects of one watch cache are kept encoded. All versions of a resource share
/// it as they share the cache, and it ends with the cache.
final class SharedFormats: Sendable {
  private struct Format: Hashable {
    var kind: GroupVersionKind
    var format: ResponseFormat
  }

  private let numbers = Mutex<[Format: Int]>([:])

  func number(of kind: GroupVersionKind, _ format: ResponseFormat) -> Int {
    numbers.withLock { numbers in
      let key = Format(kind: kind, format: format)
      if let known = numbers[key] { return known }
      numbers[key] = numbers.count
      return numbers.count - 1
    }
  }
}
