/// An immutable value that many pods share. It hashes in constant time, and mostly compares by address.
final class Interned<Value: Hashable & Sendable>: Hashable, Sendable {
  let value: Value
  private let digest: Int

  init(_ value: Value) {
    self.value = value
    digest = value.hashValue
  }

  static func == (one: Interned, other: Interned) -> Bool {
    one === other || (one.digest == other.digest && one.value == other.value)
  }

  func hash(into hasher: inout Hasher) { hasher.combine(digest) }
}

/// Lets equal values share their storage. Nothing depends on the sharing, so a full pool just starts again.
struct Pool<Element: Hashable & Sendable>: Sendable {
  private var elements: Set<Element> = []

  mutating func shared(_ element: Element) -> Element {
    if elements.count >= 8192 { elements.removeAll(keepingCapacity: true) }
    return elements.insert(element).memberAfterInsert
  }
}
