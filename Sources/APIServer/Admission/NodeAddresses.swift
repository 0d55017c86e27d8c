internal import KubeAccess
package import KubeObject
internal import KubeSchema
internal import Synchronization

/// The `NodeAddressIndex` of a server, which an informer of Nodes keeps current.
package final class NodeAddresses: Sendable {
  typealias Load = Task<Result<NodeAddressIndex, APIStatus>, Never>

  /// Once `isSynced` is set, the index has every Node that the informer has seen.
  private let state = Mutex((index: NodeAddressIndex(), isSynced: false))
  private let runningLoad = Mutex<Load?>(nil)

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
    return query(try await load(from: reader).value.get())
  }

  /// Starts reading all Nodes, unless that is under way. After a server's start, many kubelets write at once.
  func load(from reader: any ObjectReader) -> Load {
    runningLoad.withLock { running in
      // The load serves many requests, so it takes nothing from the context of the first.
      let load = running ?? Task.detached { await self.runLoad(from: reader) }
      running = load
      return load
    }
  }

  private func runLoad(from reader: any ObjectReader) async -> Result<NodeAddressIndex, APIStatus> {
    defer { runningLoad.withLock { $0 = nil } }
    do throws(APIStatus) {
      var index = NodeAddressIndex()
      for node in try await reader.objects(.nodes, namespace: "") { index.update(node.name, node) }
      return .success(index)
    } catch {
      return .failure(error)
    }
  }
}
