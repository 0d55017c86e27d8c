package import StoreConfiguration

/// What `tern up` tells its dashboard and `tern failover --machine`: the servers, and how to start each of them again.
package struct ProcessList: Codable, Equatable, Sendable {
  package enum Kind: String, Codable, Sendable {
    case master, apiserver, balancer, scheduler, node
    case controllerManager = "controller-manager"
    case cloudControllerManager = "cloud-controller-manager"
  }

  package struct Entry: Codable, Equatable, Sendable {
    package let name: String
    package let kind: Kind
    package let canPause: Bool
    /// The numbers of the nodes that it runs.
    package let nodes: ClosedRange<Int>?
    private let directory: String
    private let arguments: [String]?
    private let listensOn: [String]

    package init(
      _ process: ServerProcess, kind: Kind, addresses: [Address] = [], canPause: Bool = true,
      nodes: ClosedRange<Int>? = nil
    ) {
      name = process.name
      directory = process.directory
      arguments = process.arguments
      listensOn = addresses.map(\.description)
      self.kind = kind
      self.canPause = canPause
      self.nodes = nodes
    }

    package var process: ServerProcess {
      ServerProcess(name: name, directory: directory, arguments: arguments)
    }
    package var addresses: [Address] { listensOn.compactMap { Address($0) } }
  }

  package var entries: [Entry]
  /// The options that select the cluster.
  package var clusterArguments: [String]
  /// Where relative paths in the arguments begin.
  package var workingDirectory: String
  /// Where the dashboard was asked to listen, or nil if there is to be none.
  package var dashboardAddress: String?

  package init(
    entries: [Entry], clusterArguments: [String], workingDirectory: String, dashboardAddress: Address?
  ) {
    self.entries = entries
    self.clusterArguments = clusterArguments
    self.workingDirectory = workingDirectory
    self.dashboardAddress = dashboardAddress?.description
  }
}
