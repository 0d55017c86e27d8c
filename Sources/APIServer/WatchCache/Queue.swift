/// First in, first out, in one array. What is taken out is let go at once; its place is used again later.
struct Queue<Element: Sendable>: Sendable {
  /// nil before `head` only.
  private var slots: [Element?] = []
  private var head = 0

  var count: Int { slots.count - head }
  var isEmpty: Bool { count == 0 }
  var first: Element? { self[0] }

  /// nil outside of the queue.
  subscript(_ index: Int) -> Element? {
    index >= 0 && index < count ? slots[head + index] : nil
  }

  mutating func append(_ element: Element) { slots.append(element) }

  /// Puts `older` before all that is there.
  mutating func prepend(_ older: [Element]) {
    slots.replaceSubrange(..<head, with: older.map(Optional.some))
    head = 0
  }

  @discardableResult
  mutating func popFirst() -> Element? {
    guard let element = first else { return nil }
    slots[head] = nil
    head += 1
    if head == slots.count {
      // A queue that was long once and is seldom used now should not keep its length.
      slots.removeAll(keepingCapacity: slots.count < 256)
      head = 0
    } else if head >= 64, head > slots.count / 2 {
      slots = Array(slots[head...])
      head = 0
    }
    return element
  }
}
