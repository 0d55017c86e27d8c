internal import KubeObject
internal import NFTables

/// A client that session affinity binds to an endpoint.
struct AffinityEntry: Equatable, Sendable {
  var client: IPAddress
  /// Stands for one endpoint of one port of a Service.
  var tag: UInt32
  var millisecondsLeft: UInt64

  var element: SetElement {
    SetElement(set: TableSchema(client.family).affinity, key: [.address(client), .number(tag)])
  }
}
