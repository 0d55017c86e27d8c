internal import Host
package import KubeObject
internal import Logging
package import MachineState

/// The part of a machine's service that keeps its certificates valid, and follows changes of the CAs.
///
/// A master issues its own certificates, and needs no other machine for that. On a node, the kubelet requests them.
package enum CertificateRenewal {
  /// Runs on a master or an arbiter, until the task is cancelled.
  package static func run(_ machine: Machine) async {
    await withDiscardingTaskGroup { group in
      group.addTask { await renew(machine) }
      if machine.isMaster { group.addTask { await renewUserKubeconfig(machine) } }
      group.addTask { await share(machine) }
    }
  }

  /// How far a machine is with the step of a rotation that cluster-info announces.
  package enum RotationState: Sendable {
    case noRotation, waiting, waitingForPods, confirmed
  }

  /// Does this machine's part of that step, as far as it can be done now. `clusterInfo` is from a verified server.
  package static func followRotation(in clusterInfo: JSONValue, on machine: Machine) async throws
    -> RotationState
  {
    guard let bundle = PublishedBundle(clusterInfo: clusterInfo) else { return .noRotation }
    return try await NodeCertificates(machine: machine).follow(bundle)
  }

  /// It looks at the wall clock each time, because that may jump.
  private static func renew(_ machine: Machine) async {
    var log = Warnings(logger: machine.logger)
    while !Task.isCancelled {
      var pause = Duration.seconds(5)
      do {
        let (warnings, lifetime) = try await MasterCertificates.with(machine, as: .find()) {
          (try $0.ensure(), $0.settings.certificateLifetime)
        }
        for warning in warnings { log.add(warning) }
        pause = min(lifetime / 30, .seconds(60))
      } catch {
        log.add("cannot renew this master's certificates: \(error)")
      }
      try? await Task.sleep(for: pause)
    }
  }

  /// It is a loop of its own, because a home directory on a network may hang.
  private static func renewUserKubeconfig(_ machine: Machine) async {
    var log = Warnings(logger: machine.logger)
    while !Task.isCancelled {
      do {
        try await BlockingThread.run { try UserKubeconfig.renew(machine.layout, owner: .find()) }
      } catch {
        log.add("cannot renew the user's ~/.kube/config: \(error)")
      }
      try? await Task.sleep(for: .seconds(20))
    }
  }

  /// A watch would stay with a member that is cut off. A linearizable read moves on to another.
  private static func share(_ machine: Machine) async {
    var log = Warnings(logger: machine.logger)
    var failures = 0
    while !Task.isCancelled {
      do {
        let sharing = CASharing(machine: machine, user: try .find())
        try await sharing.withStore { store in
          while true {
            try await sharing.synchronize(store)
            failures = 0
            try await Task.sleep(for: .seconds(3))
          }
        }
      } catch {
        // Some failures are part of each start.
        failures += 1
        if failures >= 10 {
          log.add(
            "cannot compare this master's CAs with the cluster's: \(error). If the CAs were rotated after it was "
              + "removed, run `tern reset` and join it again")
        }
      }
      try? await Task.sleep(for: .seconds(2))
    }
  }

  /// Logs the same warning at most once an hour.
  private struct Warnings {
    let logger: Logger
    var logged: [String: ContinuousClock.Instant] = [:]

    mutating func add(_ warning: String) {
      logged = logged.filter { .now - $0.value < .seconds(3600) }
      guard logged[warning] == nil, !Task.isCancelled else { return }
      logged[warning] = .now
      logger.warning("\(warning)")
    }
  }
}
