internal import KubeObject
internal import KubeTypes

/// Finds the Services that select a pod, at a cost that depends on the pod's labels and not on the number of
/// Services.
///
/// A selector is a path: its namespace, then its labels in the order of their keys. A search follows only those of
/// the pod's labels that continue a known path. Paths grow with the square of their depth, so the labels beyond
/// `depthLimit` are compared one by one.
///
/// Invariant: `nodes` has exactly the paths that begin at least one selector, and `count` says how many.
struct SelectorTrie: Sendable {
  private struct Node {
    var count = 0
    /// The Services whose selector ends here, each with its steps beyond the limit.
    var services: [String: [String]] = [:]
  }

  private static let depthLimit = 8

  private var nodes: [String: Node] = [:]

  var isEmpty: Bool { nodes.isEmpty }

  mutating func insert(_ service: Service) {
    let paths = Self.paths(of: service)
    guard let last = paths.last, nodes[last]?.services[service.name] == nil else { return }
    nodes[last, default: Node()].services[service.name] =
      service.spec.selector.dropFirst(Self.depthLimit).map(Self.step)
    for path in paths { nodes[path, default: Node()].count += 1 }
  }

  mutating func remove(_ service: Service) {
    let paths = Self.paths(of: service)
    guard let last = paths.last, nodes[last]?.services.removeValue(forKey: service.name) != nil else {
      return
    }
    for path in paths {
      nodes[path]?.count -= 1
      if nodes[path]?.count == 0 { nodes[path] = nil }
    }
  }

  /// Returns the Services that select the pod, sorted.
  func services(selecting pod: Pod) -> [ObjectKey] {
    let namespace = pod.namespace
    guard nodes[namespace] != nil else { return [] }
    let steps = pod.labels.map(Self.step)
    lazy var allSteps = Set(steps)
    var names: [String] = []
    var open = [(path: namespace, next: 0)]
    while let (path, next) = open.popLast() {
      for index in next..<steps.count {
        let longer = path + steps[index]
        guard let node = nodes[longer] else { continue }
        for (name, rest) in node.services where rest.isEmpty || allSteps.isSuperset(of: rest) {
          names.append(name)
        }
        if node.count > node.services.count { open.append((longer, index + 1)) }
      }
    }
    return names.sorted().map { ObjectKey(namespace: namespace, name: $0) }
  }

  private static func step(_ label: (key: String, value: String)) -> String { ",\(label.key)=\(label.value)" }

  private static func paths(of service: Service) -> [String] {
    let selector = service.spec.selector
    guard !selector.isEmpty else { return [] }
    var paths = [service.namespace]
    for label in selector.prefix(depthLimit) { paths.append(paths[paths.count - 1] + step(label)) }
    return paths
  }
}
