package import KubeClient
internal import KubeSchema
package import Logging

/// What makes a bare API server behave like a cluster: namespaces are emptied when they are deleted, and come
/// with a service account and the authorities' certificates; dependents go with their owners; aggregated
/// roles have rules.
package enum Controllers {
  package struct Options: Sendable {
    /// The certificates, in PEM, by which pods know the API servers; empty: namespaces get none.
    package var authorities: String
    /// Between a namespace's deletion and that of its contents. Upstream has five seconds; here what a
    /// server's cache lags behind is milliseconds.
    package var namespaceDelay: Duration = .seconds(1)
    /// The Lease in kube-system that the one who runs them holds.
    package var leaseName = "tern-controllers"
    package var timing = LeaderElection.Timing()

    package init(authorities: String) { self.authorities = authorities }
  }

  /// Until the task is cancelled. Any number of processes may call it: one at a time does the work.
  package static func run(client: KubeClient, options: Options, logger: Logger) async {
    var client = client
    client.userAgent = "tern-controllers"
    client.report = { logger.warning("\($0)") }
    let own = client
    let election = LeaderElection(client, name: options.leaseName, timing: options.timing)
    await election.run {
      logger.info("this process runs the controllers now")
      await work(own, options)
    }
  }

  private static func work(_ client: KubeClient, _ options: Options) async {
    let namespaces = Informer(client, .namespaces)
    var standing = [StandingObject.serviceAccount]
    if !options.authorities.isEmpty { standing.append(.rootCertificate(options.authorities)) }
    await withTaskGroup { group in
      group.addTask { await namespaces.run() }
      group.addTask {
        await NamespaceController(client: client, namespaces: namespaces, delay: options.namespaceDelay).run()
      }
      for object in standing {
        group.addTask {
          await StandingObjectController(client: client, namespaces: namespaces, object: object).run()
        }
      }
      group.addTask { await GarbageCollector(client).run() }
      group.addTask { await ClusterRoleController(client: client).run() }
    }
  }
}
