import ArgumentParser
import CommandSupport
package import ComponentHost
package import ControllerRuntime
import Host
import KubeClient
package import Logging

/// The process of a subcommand that runs one component until SIGTERM or SIGINT.
package struct ComponentProcess {
  /// A new seed for a component.
  package static var seed: UInt64 { .random(in: .min ... .max) }

  package var options: ComponentHost.Options
  package let logger: Logger
  private let daemon = Daemon()
  private let claim: String?
  private let instanceLease: InstanceLease?

  /// `name` is the user agent and the default name of the Lease. A `defaultPort` of 0 serves nothing.
  package init(
    name: String, connection: ConnectionOptions, election: ElectionOptions?, serving: ServingOptions,
    defaultPort: Int
  ) throws {
    let (rateLimit, settings) = (try connection.rateLimit(), try election?.settings(defaultName: name))
    instanceLease = election?.ownLease(in: settings)
    let endpoints = try serving.serving(defaultPort: defaultPort)
    do {
      options = ComponentHost.Options(name: name, config: try connection.config())
    } catch let error as KubeConfigError {
      throw CommandFailure("--kubeconfig: \(error)")
    }
    options.rateLimit = rateLimit
    options.election = settings
    options.serving = endpoints
    claim = serving.claim
    let shortName = name.hasPrefix("kube-") ? String(name.dropFirst(5)) : name
    logger = serving.log.logger(name: shortName)
  }

  package func run(_ component: some Component) async throws {
    try await run { try await $0.run(component) }
  }

  /// `process` carries out the component's effects.
  package func run<Hosted: HostedComponent>(
    _ component: Hosted, process: @escaping @Sendable (ComponentLink<Hosted>) async throws -> Void
  ) async throws {
    try await run { try await $0.run(component, process: process) }
  }

  /// `hosting` runs components until its task is cancelled.
  package func run(on hosting: @escaping @Sendable (ComponentHost) async throws -> Void) async throws {
    let lock = try claim.map { try DirectoryLock($0) }
    defer { withExtendedLifetime(lock) {} }
    let host = ComponentHost(options, logger: logger)
    logger.info("connecting to \(options.config.servers.map(\.description).joined(separator: ", "))")
    let renewals = instanceLease.map { lease in
      Task { [options, logger] in
        await lease.run(config: options.config, userAgent: options.name) { logger.warning("\($0)") }
      }
    }
    defer { renewals?.cancel() }
    try await daemon.run(logger: logger) { try await hosting(host) }
  }
}
