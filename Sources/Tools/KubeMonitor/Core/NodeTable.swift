import HostNetworking
internal import KubeTypes
import Primitives

struct NodeRecord: Sendable {
  let name: String
  let isReady: Bool
  let isUnschedulable: Bool
  let silence: String?
  /// Why it is not ready.
  let message: String?
  /// When it joined, changed its readiness, or was one end of a move.
  var changedAt: Int64?
  /// The name without the digits at its end.
  private let stem: String
  /// Unlike a count of bytes, this is the same for all names that are equal as strings.
  private let digits: Int

  init(_ node: Node) {
    let ready = node.readyCondition
    name = node.name.cut(to: TextLimit.name)
    isReady = ready?.status == ConditionStatus.true
    isUnschedulable = node.spec.unschedulable
    silence = node.silence?.rawValue
    message = isReady ? nil : (ready?.message ?? "it has not reported its status").cut(to: TextLimit.message)
    digits = name.reversed().prefix { $0.isNumber }.count
    stem = String(name.dropLast(digits))
  }

  /// The order of names, with node-2 before node-10.
  func precedes(_ other: NodeRecord) -> Bool {
    (stem, digits, name) < (other.stem, other.digits, other.name)
  }
}

/// All nodes. Invariant: `order` holds the keys of `records`, sorted by `NodeRecord.precedes`.
struct NodeTable: Sendable {
  private var records: [String: NodeRecord] = [:]
  private var order: [String] = []
  private var hasListed = false
  private(set) var readyCount = 0

  var count: Int { records.count }

  /// Whether the node is known to be deleted or not ready.
  func isDown(_ name: String) -> Bool { hasListed && records[name]?.isReady != true }

  mutating func apply(_ change: Observation.Change<NodeRecord>, at now: Int64) {
    switch change {
    case .replace(let nodes):
      let listed = nodes.map { ($0.name, stamped($0, at: now)) }
      records = Dictionary(listed) { _, last in last }
      order = records.values.sorted { $0.precedes($1) }.map(\.name)
      readyCount = records.values.count(where: \.isReady)
      hasListed = true
    case .put(let node):
      if records[node.name] == nil { order.insert(node.name, at: position(of: node)) }
      let old = records.updateValue(stamped(node, at: now), forKey: node.name)
      readyCount += (node.isReady ? 1 : 0) - (old?.isReady == true ? 1 : 0)
    case .remove(let node):
      guard let old = records[node.name] else { return }
      order.remove(at: position(of: old))
      records[node.name] = nil
      if old.isReady { readyCount -= 1 }
    }
  }

  mutating func markChanged(_ name: String, at now: Int64) { records[name]?.changedAt = now }

  /// Nodes that are not ready or silent come first, then those that changed after `recent`.
  func page(_ query: NodeQuery, recent: Int64) -> (nodes: [NodeRecord], matching: Int) {
    var ranks: [[String]] = [[], [], []]
    let filter = Array(query.filter.utf8)
    for name in order where filter.isEmpty || Self.contains(name, filter) {
      guard let node = records[name] else { continue }
      let hasProblem = !node.isReady || node.silence != nil
      ranks[hasProblem ? 0 : (node.changedAt ?? .min) > recent ? 1 : 2].append(name)
    }
    let matching = Array(ranks.joined())
    return (matching.dropFirst(query.offset).prefix(query.limit).compactMap { records[$0] }, matching.count)
  }

  /// Compares bytes, which is many times faster than comparing characters.
  private static func contains(_ name: String, _ part: [UInt8]) -> Bool {
    var name = name
    return name.withUTF8 { bytes in
      bytes.indices.contains { bytes[$0] == part.first && bytes[$0...].starts(with: part) }
    }
  }

  private func stamped(_ node: NodeRecord, at now: Int64) -> NodeRecord {
    var node = node
    let old = records[node.name]
    node.changedAt = hasListed && old?.isReady != node.isReady ? now : old?.changedAt
    return node
  }

  /// The index in `order` at which the node is, or belongs.
  private func position(of node: NodeRecord) -> Int {
    order.partitioningIndex { records[$0]?.precedes(node) != true }
  }
}
