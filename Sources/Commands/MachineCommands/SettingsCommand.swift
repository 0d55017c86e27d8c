import ArgumentParser
import CloudController
import CommandSupport
import Host
import KubeObject
import Logging
import MachineSetup
import MachineState
import StoreConfiguration
import WireGuard

struct SettingsCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "settings",
    abstract: "Show or change the settings that all masters share.",
    discussion: """
      Run it as root on a master. It prints the settings as JSON. Each master applies a change at once, or when \
      it returns. The address ranges and the network mode cannot be changed.

      Clients get a new address of the API only once it works, and an earlier floating address goes on working. \
      New flags reach one master at a time. If a server does not come up with them, all masters go back.
      """)

  @Option(
    help: ArgumentHelp(
      "Whether masters get pods without a toleration: always, never, or auto for as long as there is no node.",
      valueName: "when"))
  var podsOnMasters: String?

  @Option(
    help: ArgumentHelp(
      """
      Comma-separated addresses for Services of type LoadBalancer, each a CIDR, FIRST-LAST or one address. \
      An empty value means none.
      """, valueName: "ranges"))
  var loadBalancerPool: String?

  @Option(
    help: ArgumentHelp(
      "Whether Services of type LoadBalancer get the nodes' own addresses while there is no pool.",
      valueName: "bool"))
  var nodeLoadBalancers: Bool?

  @Option(
    help: ArgumentHelp(
      "Whether pod traffic between nodes goes through WireGuard: on or off. It is turned on only if all nodes can follow.",
      valueName: "state"), transform: InitCommand.encryption)
  var podEncryption: PodEncryption?

  @Option(
    help: ArgumentHelp(
      "The API's floating address: an unused one on the masters' link. An empty value means none.",
      valueName: "address"))
  var address: String?

  @Option(
    help: ArgumentHelp(
      "Instead of --address, a load balancer of yours in front of the masters' port 6443. An empty value means none.",
      valueName: "host:port"))
  var endpoint: String?

  @Flag(help: "Stop serving the floating address that the API had before.")
  var dropOldAddress = false

  @Option(
    help: ArgumentHelp(
      "All further host names and addresses for the API's certificate, separated by commas. An empty value means none.",
      valueName: "hosts"))
  var apiNames: String?

  @Option(
    help: ArgumentHelp(
      "How long pods that can run elsewhere stay on a lost node, such as 30s or 5m.",
      valueName: "duration"), transform: InitCommand.delay)
  var evictionDelay: EvictionDelay?

  @Option(
    help: ArgumentHelp(
      "Give a server on all masters a flag, in place of any of that name. May be repeated.",
      discussion: "For example, apiserver:--audit-log-maxage=30. The roles are \(Self.roles).",
      valueName: "role:flag"), transform: Self.flag)
  var setFlag: [SettingsRequest.Flag] = []

  @Option(
    help: ArgumentHelp("Remove the shared flags of this name. May be repeated.", valueName: "role:flag"),
    transform: Self.flag)
  var unsetFlag: [SettingsRequest.Flag] = []

  @Flag(
    help: """
      Take an address that does not respond to this master, change flags while a master does not work, or encrypt \
      although that cuts nodes off.
      """)
  var force = false

  enum Format: String, CaseIterable, ExpressibleByArgument { case json }

  @Option(name: .shortAndLong, help: ArgumentHelp("Output format.", valueName: "format"))
  var output = Format.json

  private static let roles = SharedFlags.roles.map(\.rawValue).joined(separator: ", ")

  private static func flag(_ text: String) throws -> SettingsRequest.Flag {
    guard let flag = SettingsRequest.Flag(text) else {
      throw ValidationError("expected ROLE:--NAME or ROLE:--NAME=VALUE, where ROLE is one of \(roles)")
    }
    return flag
  }

  func validate() throws { _ = try request() }

  private func request() throws -> SettingsRequest {
    var request = SettingsRequest()
    request.podsOnMasters = podsOnMasters.flatMap(ClusterSettings.PodsOnMasters.init)
    if let podsOnMasters, request.podsOnMasters == nil {
      throw ValidationError("--pods-on-masters: expected auto, always or never, not '\(podsOnMasters)'")
    }
    do { _ = try AddressPool(loadBalancerPool ?? "") } catch {
      throw ValidationError("--load-balancer-pool: \(error)")
    }
    request.loadBalancerPool = loadBalancerPool
    request.nodeLoadBalancers = nodeLoadBalancers
    request.podEncryption = podEncryption
    request.evictionDelay = evictionDelay
    request.endpoint = try chosenEndpoint()
    request.apiNames = try apiNames.map(Self.names)
    (request.dropsOldAddress, request.addedFlags, request.removedFlags) = (dropOldAddress, setFlag, unsetFlag)
    return request
  }

  private func chosenEndpoint() throws -> SettingsRequest.Endpoint? {
    guard address == nil || endpoint == nil else {
      throw ValidationError("give either --address or --endpoint")
    }
    guard let text = address ?? endpoint else { return nil }
    guard !text.isEmpty else { return .masters }
    guard endpoint == nil else { return .external(try InitCommand.externalEndpoint(text)) }
    do { return .floating(try SetupOptions.address(text)) } catch {
      throw ValidationError("--address: \(error)")
    }
  }

  private static func names(_ list: String) throws -> [String] {
    var names: [String] = []
    for word in list.lowercased().split(separator: ",").map(String.init) {
      let name = IPAddress(word)?.unmapped.text ?? word
      let isName =
        NameRules.dnsSubdomain(String(word.trimmingPrefix("*."))).isEmpty && word.contains(where: \.isLetter)
      guard isName || IPAddress(word)?.isUnspecified == false else {
        throw ValidationError(
          "--api-names: expected a host name or an IP address, without a port, not '\(word)'")
      }
      if !names.contains(name) { names.append(name) }
    }
    guard names.count <= SettingsRequest.maxNames else {
      throw ValidationError("--api-names takes at most \(SettingsRequest.maxNames) hosts")
    }
    return names
  }

  func run() async throws {
    let logger = Logger(
      label: "tern.settings", name: "settings", LogConfiguration(level: .warning, format: .text))
    var change = SettingsChange(try request(), on: try Machine.load(.master, logger: logger)) {
      RoleFlags.problem(of: $0, $1)
    }
    change.isForced = force
    StandardOutput.print(String(decoding: try await change.run().encoded(), as: UTF8.self))
  }
}
