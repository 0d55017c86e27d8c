/// A dictionary of bounded size that forgets the entries that have not been used for the longest time.
///
/// Invariant: it holds at most `2 * capacity` entries, and among them the `capacity` most recently used.
struct RecentTable<Key: Hashable & Sendable, Value: Sendable>: Sendable {
  private let capacity: Int
  private var recent: [Key: Value] = [:]
  private var older: [Key: Value] = [:]

  init(capacity: Int) {
    self.capacity = capacity
  }

  /// Only setting an entry counts as using it.
  subscript(key: Key) -> Value? {
    get { recent[key] ?? older[key] }
    set {
      older[key] = nil
      recent[key] = newValue
      if recent.count >= capacity { (older, recent) = (recent, [:]) }
    }
  }
}
