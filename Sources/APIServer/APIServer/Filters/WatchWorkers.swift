internal import FlowControl

/// The share of the workers that a watch uses after its handler has returned.
struct WatchWorkers: Sendable {
  let workers: BulkWorkers
  let flow: FlowKey
  /// Set if there are many initial events. It holds the watch's seats until they are sent.
  var initial: BulkRequest?
}
