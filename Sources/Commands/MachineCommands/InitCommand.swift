import Addons
import ArgumentParser
import CommandSupport
import ComponentSupport
import Host
import HostNetworking
import KubeClient
import KubeObject
import MachineSetup
import MachineState
import WireGuard

extension ClusterSettings.PodsOnMasters: ExpressibleByArgument {}

struct InitCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "init",
    abstract: "Start a new cluster with this machine as its first master, and print the join commands.",
    discussion: """
      Run it as root. It checks the machine, creates the keys, writes /etc/tern/machine.yaml, enables \
      tern.service, and waits until the machine is a ready node. It writes ~/.kube/config unless that exists. It \
      never overwrites a cluster. After an interruption, run it again with the same flags.

      \(DurationArgument.help)
      """)

  @Option(
    help: ArgumentHelp(
      "An unused address on the masters' link. It moves among them, and serves the API on port 8443.",
      valueName: "address"), transform: SetupOptions.address)
  var address: IPAddress?

  @Option(
    help: ArgumentHelp(
      "Instead of --address, a load balancer of yours in front of the masters' port 6443.",
      valueName: "host:port"))
  var endpoint: String?

  @Option(
    help: ArgumentHelp(
      "Range of pod IPs. Defaults to 10.244.0.0/16, or for IPv6 to fd00:10:244::/56. For dual stack, add a comma and "
        + "a range of the other family.", valueName: "cidrs"), transform: Self.ranges)
  var podNetwork: [CIDR]?

  @Option(
    help: ArgumentHelp(
      "Range of Service IPs, or one of each family. Defaults to 10.96.0.0/12 and fd00:10:96::/112.",
      valueName: "cidrs"), transform: Self.ranges)
  var serviceNetwork: [CIDR]?

  @Option(help: ArgumentHelp(NetworkMode.help + " Defaults to auto.", valueName: "mode"))
  var networkMode: NetworkMode?

  @Option(
    help: ArgumentHelp(
      "Whether pod traffic between nodes goes through WireGuard: on or off. Defaults to off.",
      valueName: "state"),
    transform: Self.encryption)
  var podEncryption: PodEncryption?

  @Option(
    help: ArgumentHelp(
      "Comma-separated addresses on the nodes' link for Services of type LoadBalancer, each a CIDR, FIRST-LAST "
        + "or one address. Without them, Services get the nodes' own addresses.", valueName: "ranges"))
  var loadBalancerPool: String?

  @Flag(
    help: "Install Traefik on ports 80 and 443, and download Gateway API, as add-ons in /etc/tern/addons.")
  var ingress = false

  @Option(
    defaultAsFlag: ClusterSettings.PodsOnMasters.always,
    help: ArgumentHelp(
      "Whether masters run workloads. Without this flag it is auto: until a node has joined.",
      valueName: "when"))
  var podsOnMasters: ClusterSettings.PodsOnMasters? = nil

  @Option(
    help: ArgumentHelp(
      "Lifetime of all certificates but the CAs'. They renew themselves. Defaults to a year.",
      valueName: "duration"))
  var certificateLifetime: DurationArgument?

  @Option(
    help: ArgumentHelp(
      "How long pods that can run elsewhere stay on a lost node. Defaults to 30s.",
      valueName: "duration"), transform: Self.delay)
  var evictionDelay: EvictionDelay?

  @Option(
    help: ArgumentHelp("Rebuild the cluster from this file or URL of `tern backup`.", valueName: "file"),
    completion: .file())
  var restore: String?

  @Flag(help: BackupRestoreCommand.trialHelp)
  var trial = false

  @OptionGroup var access: BackupSourceOptions
  @OptionGroup var options: SetupOptions

  private static func ranges(_ text: String) throws -> [CIDR] {
    try text.split(separator: ",", maxSplits: 1, omittingEmptySubsequences: false).map {
      guard let range = CIDR(String($0)) else {
        throw ValidationError("expected a range such as 10.244.0.0/16, or one of each family")
      }
      return range
    }
  }

  static func encryption(_ text: String) throws -> PodEncryption {
    guard let state = PodEncryption(rawValue: text), state != .preparing else {
      throw ValidationError("expected on or off")
    }
    return state
  }

  static func delay(_ text: String) throws -> EvictionDelay {
    guard let argument = DurationArgument(argument: text), let delay = EvictionDelay(argument.duration) else {
      throw ValidationError("expected whole seconds from 0s to 24h, such as 30s or 5m")
    }
    return delay
  }

  static func externalEndpoint(_ text: String) throws -> ServerAddress {
    let servers = try JoinFlags.servers(text, flag: "--endpoint")
    guard servers.count == 1, servers[0].prefix.isEmpty else {
      throw ValidationError("--endpoint: expected one HOST:PORT, not '\(text)'")
    }
    return servers[0]
  }

  func validate() throws {
    if trial, restore == nil { throw ValidationError("--trial needs --restore") }
    try access.check(restore, givenBy: "--restore")
  }

  func run() async throws {
    var choice = SettingsChoice()
    choice.externalEndpoint = try endpoint.map(Self.externalEndpoint)
    (choice.floatingAddress, choice.loadBalancerPool) = (address, loadBalancerPool)
    (choice.podNetwork, choice.serviceNetwork) = (podNetwork?.first, serviceNetwork?.first)
    choice.secondaryPodNetwork = podNetwork?.dropFirst().first
    choice.secondaryServiceNetwork = serviceNetwork?.dropFirst().first
    (choice.networkMode, choice.podEncryption) = (networkMode, podEncryption)
    choice.evictionDelay = evictionDelay
    (choice.podsOnMasters, choice.certificateLifetime) = (podsOnMasters, certificateLifetime?.duration)
    if let restore {
      try await options.restore(access.source(restore), choice, isTrial: trial)
    } else {
      try await options.run(.create(choice))
    }
    if ingress, !options.dryRun {
      StandardError.print(try await "\n" + IngressAddon.install(on: AddonCommand.master()))
    }
  }
}
