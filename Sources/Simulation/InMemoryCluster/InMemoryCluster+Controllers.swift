internal import Bytes
package import ControllerRuntime

extension InMemoryCluster {
  /// Creates a cluster with one process, `controller-manager`, that runs these controllers.
  package convenience init(
    controllers: [any Reconciler], seed: UInt64 = 1, createsDefaultAccounts: Bool = true
  ) throws {
    try self.init(seed: seed, createsDefaultAccounts: createsDefaultAccounts)
    start(controllers)
  }

  /// Starts a controller manager. Each controller sends its requests as its own service account.
  @discardableResult
  package func start(
    _ controllers: [any Reconciler], name: String = "controller-manager", leads: Bool = true
  ) -> HostedProcess {
    start(name, as: .controllerManager, leads: leads) { [surroundings = server.surroundings] in
      ControllerManager(reconcilers: controllers, seed: surroundings.random.next())
    }
  }
}
