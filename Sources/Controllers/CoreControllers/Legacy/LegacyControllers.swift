package import ControllerRuntime
package import KubeClient
internal import KubeSchema
package import Logging

/// What makes a bare API server behave like a cluster: namespaces are emptied when they are deleted, and come
/// with a service account and the root CA bundle; dependents go with their owners; aggregated
/// roles have rules.
package enum Controllers {
  package struct Options: Sendable {
    /// The certificates, in PEM, by which pods know the API servers; empty: namespaces get none.
    package var caBundle: String
    /// Between a namespace's deletion and that of its contents. Upstream has five seconds; here what a
    /// server's cache lags behind is milliseconds.
    package var namespaceDelay: Duration = .seconds(1)
    /// The Lease in kube-system that the one who runs them holds.
    package var leaseName = "tern-controllers"
    package var timing = LeaderElection.Timing()

    package init(caBundle: String) { self.caBundle = caBundle }
  }

  /// Until the task is cancelled. Any number of processes may call it: one at a time does the work.
  package static func run(client: KubeClient, options: Options, logger: Logger) async {
    var client = client
    client.userAgent = "tern-controllers"
    client.report = { logger.warning("\($0)") }
    let own = client
    let election = LeaderElection(client, name: options.leaseName, timing: options.timing)
    await election.run {
      logger.info("acquired the leader lease; starting controllers")
      await work(own, options)
    }
  }

  private static func work(_ client: KubeClient, _ options: Options) async {
    let namespaces = Informer(client, .namespaces)
    await withTaskGroup { group in
      group.addTask { await namespaces.run() }
      group.addTask {
        await LegacyNamespaceController(client: client, namespaces: namespaces, delay: options.namespaceDelay)
          .run()
      }
      group.addTask { await LegacyServiceAccountController().run(client, namespaces: namespaces) }
      if !options.caBundle.isEmpty {
        group.addTask {
          await LegacyRootCAPublisher(caBundle: options.caBundle).run(client, namespaces: namespaces)
        }
      }
      group.addTask { await LegacyGarbageCollector(client).run() }
      group.addTask { await LegacyClusterRoleController(client: client).run() }
    }
  }
}
