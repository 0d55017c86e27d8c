import ArgumentParser
import CloudController
import CommandSupport
import ComponentHost
import ComponentSupport
import ControllerRuntime
import HostNetworking
import KubeObject
import StoreConfiguration

struct CloudControllerManagerCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "cloud-controller-manager",
    abstract: "Run the node, route and load balancer controllers for plain Linux hosts.",
    discussion: """
      It records its decisions in the API, and `tern node-network` carries them out on each node. Any number of \
      instances can run. The one that holds the Lease kube-system/tern-cloud-controller-manager works. The \
      default port is 10258, or 10261 with --cloud-provider=external.

      \(DurationArgument.help)
      """)

  @Option(
    help: ArgumentHelp(
      "Comma-separated addresses for Services of type LoadBalancer, each a CIDR, FIRST-LAST or one address. "
        + "Without them or --node-load-balancers, Services are left alone.", valueName: "ranges"))
  var loadBalancerPool: [String] = []

  @Option(
    help: ArgumentHelp(
      "Whether Services of type LoadBalancer get the nodes' own addresses while there is no pool.",
      valueName: "bool"))
  var nodeLoadBalancers = false

  @Option(
    help: ArgumentHelp(
      "Address of the API. No Service gets it, even if it is in the pool.", valueName: "host:port"))
  var controlPlaneEndpoint: String?

  @Option(
    help: ArgumentHelp(
      "`external` leaves new Nodes and port 10258 to the cloud's own controller manager.", valueName: "name"))
  var cloudProvider: CloudProviderArgument?

  @OptionGroup(title: "Connection") var connection: ConnectionOptions
  @OptionGroup(title: "Leader election") var election: ElectionOptions
  @OptionGroup(title: "Health, metrics and log") var serving: ServingOptions

  func run() async throws {
    var pool: AddressPool
    do { pool = try AddressPool(loadBalancerPool.joined(separator: ",")) } catch {
      throw ValidationError("--load-balancer-pool: \(error)")
    }
    if let controlPlaneEndpoint {
      guard let endpoint = Address(url: controlPlaneEndpoint) else {
        throw ValidationError("--control-plane-endpoint: expected host:port, not '\(controlPlaneEndpoint)'")
      }
      if let address = IPAddress(endpoint.host) { pool = pool.excluding(address) }
    }
    var election = election
    election.resourceName = election.resourceName ?? ComponentRole.cloudControllerManager.lease
    let isExternal = cloudProvider == .external
    let port: ServerPort = isExternal ? .secondCloudControllerManager : .cloudControllerManager
    var process = try ComponentProcess(
      name: "cloud-controller-manager", connection: connection, election: election, serving: serving,
      defaultPort: port.rawValue)
    if self.election.resourceName == nil {
      process.options.election?.formerLease = ComponentRole.formerCloudLease
    }
    let reconcilers = CloudControllerSet.all(
      LinuxHostProvider(pool: pool, usesNodeAddresses: nodeLoadBalancers), hasExternalProvider: isExternal)
    try await process.run(ControllerManager(reconcilers: reconcilers, seed: ComponentProcess.seed))
  }
}
