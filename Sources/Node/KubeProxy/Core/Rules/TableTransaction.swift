/// A change of the table. Its parts are carried out in the order of their declaration.
struct TableTransaction: Equatable, Sendable {
  /// These have no effect until an element refers to them.
  var newChains: [Chain] = []
  /// The removals and additions take effect together.
  var removed: [SetElement] = []
  var added: [SetElement] = []
  var unusedChains: [String] = []
  /// Clients that are bound to these endpoints are forgotten, so that none moves back when its endpoint returns.
  var unusedAffinityTags: Set<UInt32> = []

  /// The input for nft that adds the new chains.
  var chainScript: String { Self.block(declarations: [], chains: newChains) }

  /// The input for nft that replaces the whole table in one step, if this is the change from an empty one.
  func replacementScript(_ layout: NetworkLayout, affinity: [AffinityEntry]) -> String {
    let table = "inet \(TableSchema.table)"
    // Adding it first makes the deletion succeed in either case.
    var script = "add table \(table)\ndelete table \(table)\n"
    script += Self.block(
      declarations: TableSchema.all.flatMap(\.declarations), chains: layout.fixedChains + newChains)
    var elements: [String: String] = [:]
    for element in added { elements[element.set, default: ""] += "  \(element.text),\n" }
    for entry in affinity {
      let element = entry.element
      elements[element.set, default: ""] += "  \(element.text) timeout \(entry.millisecondsLeft)ms,\n"
    }
    for (set, lines) in elements.sorted(by: { $0.key < $1.key }) {
      script += "add element \(table) \(set) {\n\(lines)}\n"
    }
    return script
  }

  private static func block(declarations: [String], chains: [Chain]) -> String {
    var text = "table inet \(TableSchema.table) {\n"
    for line in declarations { text += "  \(line)\n" }
    for chain in chains {
      let lines = (chain.hook.map { ["type \($0);"] } ?? []) + chain.rules
      text += "  chain \(chain.name) {\n\(lines.map { "    \($0)\n" }.joined())  }\n"
    }
    return text + "}\n"
  }
}
