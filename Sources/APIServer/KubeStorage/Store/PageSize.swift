/// How many objects to ask for at a time: so many that an answer has some megabytes, whatever their size.
struct PageSize {
  private static let bytes = 8 << 20
  private static let maxObjects = 10_000

  private(set) var objects = 500

  mutating func learn(from response: [StoredObject]) {
    guard !response.isEmpty else { return }
    let each = response.reduce(0) { $0 + $1.key.count + $1.value.count } / response.count
    objects = min(max(Self.bytes / max(each, 1), 1), Self.maxObjects)
  }

  /// After an answer that was larger than can be taken. False where it cannot be smaller.
  mutating func shrink(from wanted: Int) -> Bool {
    guard wanted > 1 else { return false }
    objects = max(wanted / 8, 1)
    return true
  }
}
