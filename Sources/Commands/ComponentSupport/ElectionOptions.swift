package import ArgumentParser
package import CommandSupport
import ComponentHost
import Glibc
import KubeObject
import MachineIdentity
import PKI

/// Leader election, with upstream's flags.
package struct ElectionOptions: ParsableArguments {
  @Option(
    defaultAsFlag: true, parsing: .next,
    help: ArgumentHelp(
      "Work only while holding a Lease, so that several instances can run. On by default.",
      valueName: "true|false"))
  package var leaderElect: BooleanArgument?

  @Option(
    name: .customLong("leader-elect-lease-duration"),
    help: ArgumentHelp(
      "Time after the last renewal at which a standby takes over. Rounded up to seconds.",
      valueName: "duration"))
  package var leaseDuration: DurationArgument = 2

  @Option(
    name: .customLong("leader-elect-renew-deadline"),
    help: ArgumentHelp(
      "Time without a renewal after which the leader stops work. Defaults to 90% of the duration.",
      valueName: "duration"))
  package var renewDeadline: DurationArgument?

  @Option(
    name: .customLong("leader-elect-retry-period"),
    help: ArgumentHelp(
      "Interval between renewals. Defaults to a quarter of the duration, and at most 2s.",
      valueName: "duration"))
  package var retryPeriod: DurationArgument?

  @Option(
    name: .customLong("leader-elect-resource-name"),
    help: ArgumentHelp(
      "Name of the Lease. Defaults to upstream's, except for the cloud controller manager.", valueName: "name"
    ))
  package var resourceName: String?

  @Option(
    name: .customLong("leader-elect-resource-namespace"),
    help: ArgumentHelp("Namespace of the Lease.", valueName: "name"))
  package var resourceNamespace = "kube-system"

  @Option(
    name: .customLong("leader-elect-resource-lock"),
    help: ArgumentHelp("Must be leases.", visibility: .hidden))
  var resourceLock = "leases"

  @Option(
    help: ArgumentHelp(
      "Start of this process's identity in the Lease. Defaults to the host name.", valueName: "name"))
  var instanceName: String?

  @Flag(
    help: """
      Also renew a Lease for this instance, so that `tern dashboard` shows it while it stands by. The user must \
      be allowed to get, create and update Leases in the election's namespace.
      """)
  var instanceLease = false

  package init() {}

  package var isEnabled: Bool {
    get { leaderElect?.isTrue ?? true }
    set { leaderElect = BooleanArgument(booleanLiteral: newValue) }
  }

  package func validate() throws { try leaderElect?.validate("--leader-elect") }

  /// Returns nil if there is no election.
  func settings(defaultName: String) throws -> LeaderElection.Settings? {
    guard isEnabled else { return nil }
    let lease = ObjectKey(namespace: resourceNamespace, name: resourceName ?? defaultName)
    guard resourceLock == "leases" else {
      throw ValidationError("--leader-elect-resource-lock must be leases, not '\(resourceLock)'")
    }
    if let problem = NameRules.dnsSubdomain(lease.name).first ?? NameRules.dnsLabel(lease.namespace).first {
      throw ValidationError("--leader-elect-resource-name and -namespace: \(lease) is not valid: \(problem)")
    }
    guard (1...86_400).contains(leaseDuration.wholeSeconds) else {
      throw ValidationError("--leader-elect-lease-duration must be between 1s and 24h")
    }
    var settings = LeaderElection.Settings(lease: lease, identity: Self.identity(of: instanceName))
    let duration = Duration.seconds(leaseDuration.wholeSeconds)
    settings.leaseDurationSeconds = leaseDuration.wholeSeconds
    settings.renewDeadline = renewDeadline?.duration ?? duration * 9 / 10
    settings.retryPeriod = retryPeriod?.duration ?? min(duration / 4, settings.renewDeadline / 2, .seconds(2))
    guard settings.renewDeadline < duration else {
      throw ValidationError("--leader-elect-renew-deadline must be less than --leader-elect-lease-duration")
    }
    guard settings.retryPeriod >= .milliseconds(10), settings.retryPeriod < settings.renewDeadline else {
      throw ValidationError(
        "--leader-elect-retry-period must be at least 10ms, and less than --leader-elect-renew-deadline")
    }
    return settings
  }

  /// Returns nil without `--instance-lease`, or if there is no election.
  func ownLease(in election: LeaderElection.Settings?) -> InstanceLease? {
    guard instanceLease, let election else { return nil }
    return InstanceLease(election: election.lease, identity: election.identity)
  }

  /// Upstream's form, a host name and a UUID, with the process ID between them.
  package static func identity(of instanceName: String?) -> String {
    "\(instanceName ?? MachineIdentity.hostName)_\(getpid())_\(SecureRandom.uuid())"
  }
}
