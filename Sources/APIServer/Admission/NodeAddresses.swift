internal import KubeAccess
package import KubeObject
internal import KubeSchema
internal import Synchronization

/// The `NodeAddressIndex` of a server, which an informer of Nodes keeps current.
package final class NodeAddresses: Sendable {
  /// Once `isSynced` is set, the index has every Node that the informer has seen.
  private let state = Mutex((index: NodeAddressIndex(), isSynced: false))

  package init() {}

  /// Takes in a Node as it is now, or nil if it is deleted.
  package func update(_ name: String, _ node: JSONValue?) { state.withLock { $0.index.update(name, node) } }

  package func markSynced() { state.withLock { $0.isSynced = true } }

  /// Until the informer has synced, all Nodes are read instead, so that the guard is never open.
  func read<Value: Sendable>(
    orLoadFrom reader: any ObjectReader, _ query: @Sendable (NodeAddressIndex) -> Value
  ) async throws(APIStatus) -> Value {
    let known: Value? = state.withLock { $0.isSynced ? .some(query($0.index)) : .none }
    if let known { return known }
    var index = NodeAddressIndex()
    for node in try await reader.objects(.nodes, namespace: "") { index.update(node.name, node) }
    return query(index)
  }
}
