internal import DequeModule

/// A queue in which flows, such as namespaces, take turns. Each flow is first in, first out.
///
/// Invariant: `turns` holds exactly the keys of `flows`, each once, and no flow is empty.
package struct FairQueue<Flow: Hashable & Sendable, Element: Sendable>: Sendable {
  private var flows: [Flow: Deque<Element>] = [:]
  private var turns = Deque<Flow>()
  package private(set) var count = 0

  package init() {}

  package var isEmpty: Bool { turns.isEmpty }

  package func count(in flow: Flow) -> Int { flows[flow]?.count ?? 0 }

  func containsFlow(where isEligible: (Flow) -> Bool) -> Bool { turns.contains(where: isEligible) }

  package mutating func append(_ element: Element, to flow: Flow) {
    if flows[flow] == nil { turns.append(flow) }
    flows[flow, default: []].append(element)
    count += 1
  }

  mutating func prepend(_ element: Element, to flow: Flow) {
    if flows[flow] == nil { turns.prepend(flow) }
    flows[flow, default: []].prepend(element)
    count += 1
  }

  /// Flows that are not eligible keep their place.
  package mutating func popFirst(where isEligible: (Flow) -> Bool = { _ in true }) -> Element? {
    guard let index = turns.firstIndex(where: isEligible) else { return nil }
    let flow = turns.remove(at: index)
    let element = flows[flow]?.popFirst()
    if flows[flow]?.isEmpty == true { flows[flow] = nil } else { turns.append(flow) }
    count -= 1
    return element
  }
}
