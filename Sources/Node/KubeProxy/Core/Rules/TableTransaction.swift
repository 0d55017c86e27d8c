internal import NFTables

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
  var chainScript: String { TableSchema.table.additionScript(declarations: [], chains: newChains) }

  /// The input for nft that replaces the whole table in one step, if this is the change from an empty one.
  func replacementScript(_ layout: NetworkLayout, affinity: [AffinityEntry]) -> String {
    let clients = affinity.map { ($0.element.set, "\($0.element.text) timeout \($0.millisecondsLeft)ms") }
    return TableSchema.table.replacementScript(
      declarations: TableSchema.all.flatMap(\.declarations), chains: layout.fixedChains + newChains,
      elements: added.map { ($0.set, $0.text) } + clients)
  }
}
