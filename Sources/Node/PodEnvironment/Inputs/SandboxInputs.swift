/// What the runtime needs, beyond the pod's spec, to create a sandbox.
package struct SandboxInputs: Sendable, Equatable {
  /// Empty for a pod on the host's network.
  package var hostname = ""
  package var dnsServers: [String] = []
  package var dnsSearches: [String] = []
  package var dnsOptions: [String] = []
  /// Problems that don't stop the pod.
  package var warnings: [Warning] = []

  /// The reason and message of an event of type Warning.
  package struct Warning: Sendable, Equatable {
    package var reason: String
    package var message: String
  }

  package init() {}
}
