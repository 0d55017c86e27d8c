package import KubeObject

/// What was taken for a service that isn't stored yet, and what it lets go once it is. Empty in a dry run.
package struct ServiceClaim: Sendable {
  package var takenAddresses: [String] = []
  package var takenPorts: [Int] = []
  package var freedAddresses: [String] = []
  package var freedPorts: [Int] = []
  /// Whose addresses they are.
  var owner = ServiceName(namespace: "", name: "")
  /// For each address that was taken, the revision that marked it: nobody else's mark is ever taken away.
  var marks: [Int64] = []

  package init() {}
}

/// Gives out the cluster's addresses and ports, safely among replicas: what is given is marked in the store
/// before a service is stored with it, and is let go only after none holds it any more. A replica that dies
/// between leaves something marked that nobody holds, which a repair finds.
package protocol ServiceAllocator: Sendable {
  /// Completes the service with what it needs, families included; 422 for what is taken, or isn't to be had.
  /// Run after defaults and preparation, and before validation, as upstream does.
  func claim(
    _ service: inout JSONValue, old: JSONValue?, isDryRun: Bool
  ) async throws(APIStatus) -> ServiceClaim
  /// The service is stored: what it had before and no longer has is free.
  func keep(_ claim: ServiceClaim) async
  /// The service is not stored, and surely won't be: what was taken for it is free.
  func release(_ claim: ServiceClaim) async
  /// The service is gone.
  func release(of service: JSONValue) async
}
