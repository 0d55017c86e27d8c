import ArgumentParser
import CommandSupport
import ComponentSupport
import Host
import KubeObject
import Logging
import MachineSetup
import MachineState
import StoreConfiguration

/// The flags that `tern init` and `tern join` share.
struct SetupOptions: ParsableArguments {
  @Option(
    help: ArgumentHelp("Name of this machine in the cluster. Defaults to the host name.", valueName: "name"))
  var name: String?

  @Option(
    help: ArgumentHelp(
      "Address at which the other machines reach this one. Defaults to the one that leads to the API's address, "
        + "or else to that of the default route. For dual stack, a comma and the address of the other family may follow, "
        + "which defaults to one of the same link.", valueName: "address"), transform: Self.addresses)
  var nodeIP: [IPAddress]?

  @Option(
    help: ArgumentHelp(
      "Public address of this machine, or one of each family, on which it also serves LoadBalancers.",
      valueName: "address"), transform: Self.addresses)
  var nodeExternalIP: [IPAddress]?

  @Option(
    help: ArgumentHelp(
      "Socket of the container runtime. Defaults to containerd's or CRI-O's.", valueName: "url"))
  var containerRuntimeEndpoint: String?

  @Option(
    help: ArgumentHelp("Labels for the Node, as KEY=VALUE,KEY=VALUE. Can be repeated.", valueName: "labels"))
  var nodeLabels: [String] = []

  @Option(
    help: ArgumentHelp(
      "Taints for the new Node, as KEY[=VALUE]:EFFECT, comma-separated. Can be repeated.", valueName: "taints"
    ))
  var nodeTaints: [String] = []

  @Option(
    help: ArgumentHelp(
      "`external` if your cloud's own controller manager initializes the Node.", valueName: "name"))
  var cloudProvider: CloudProviderArgument?

  @Option(
    help: ArgumentHelp(
      "The cloud's ID of this machine, if its controller manager cannot find it by name.", valueName: "id"))
  var providerID: String?

  @Flag(help: "Check the machine and list the steps, and change nothing.")
  var dryRun = false

  @Option(name: .shortAndLong, help: ArgumentHelp("Output format.", valueName: "format"))
  var output = OutputFormat.text

  func validate() throws {
    guard cloudProvider == nil || nodeExternalIP == nil else {
      throw ValidationError("the cloud provider sets the Node's addresses, so leave --node-external-ip out")
    }
    if let providerID, providerID.isEmpty || providerID.utf8.contains(where: { $0 <= 0x20 }) {
      throw ValidationError("--provider-id: expected an ID without spaces, such as hcloud://1234")
    }
  }

  /// The first given flag that only a machine with pods can honor.
  var flagForPods: String? {
    let given: KeyValuePairs = [
      "--node-external-ip": nodeExternalIP != nil,
      "--container-runtime-endpoint": containerRuntimeEndpoint != nil,
      "--node-labels": !nodeLabels.isEmpty, "--node-taints": !nodeTaints.isEmpty,
      "--cloud-provider": cloudProvider != nil, "--provider-id": providerID != nil,
    ]
    return given.first(where: \.value)?.key
  }

  static func address(_ text: String) throws -> IPAddress {
    guard let address = IPAddress(text), address.isGlobalUnicast else {
      throw ValidationError("expected an IP address that other machines can reach")
    }
    return address
  }

  static func addresses(_ text: String) throws -> [IPAddress] {
    let addresses = try text.split(separator: ",", maxSplits: 1, omittingEmptySubsequences: false).map {
      try address(String($0))
    }
    guard Set(addresses.map(\.family)).count == addresses.count else {
      throw ValidationError("expected at most one address of each family")
    }
    return addresses
  }

  func run(_ goal: MachineSetup.Goal) async throws {
    var setup = MachineSetup(
      logger: Logger(label: "tern.setup", name: "setup", LogConfiguration(level: .warning, format: .text)))
    (setup.name, setup.address, setup.secondaryAddress) = (name, nodeIP?.first, nodeIP?.dropFirst().first)
    (setup.runtimeEndpoint, setup.isDryRun) = (containerRuntimeEndpoint, dryRun)
    setup.labelsAndTaints = try LabelsAndTaints(labels: nodeLabels, taints: nodeTaints)
    setup.externalAddresses = nodeExternalIP
    setup.cloud = CloudInstance(isExternal: cloudProvider == .external, providerID: providerID)
    try await setup.run(goal) { try output.print($0, text: $0.text) }
  }
}
