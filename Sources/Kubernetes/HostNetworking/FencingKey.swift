/// What self-fencing keeps on Nodes. docs/internals/self-fencing.md explains the protocol.
package enum FencingKey {
  /// The annotation with the node's own `FencingPromise`.
  package static let promise = "tern.dev/fencing-promise"
  /// The controller's annotation `PROMISE_ID-RESOURCE_VERSION`, which no two requests share. A node cannot write it.
  package static let request = "tern.dev/fencing-request"
  /// The annotation with the node's own `WitnessReport`.
  package static let report = "tern.dev/fencing-witness"
  package static let annotations = [promise, request, report]
  package static let taint = "node.kubernetes.io/out-of-service"
  /// The value of the controller's taint is this and the ID of the boot that has ended.
  package static let taintPrefix = "watchdog-"
}
