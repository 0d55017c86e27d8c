import ArgumentParser
import LocalNodes
import StoreConfiguration

struct NodeMachineCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "node-machine",
    abstract: "Run one real node of `tern up` in namespaces of its own. Only `tern up` uses this command.",
    shouldDisplay: false)

  @Option(help: ArgumentHelp("The cluster's data directory.", valueName: "directory"))
  var dataDir: String

  @Option(help: ArgumentHelp("Number of the node.", valueName: "number"))
  var number: Int

  @Option(help: ArgumentHelp("Comma-separated list of API server addresses.", valueName: "host:port,…"))
  var apiServers: String

  @Flag(name: .customLong("init"), help: "Be process 1 of the node's namespaces, which exist already.")
  var isInit = false

  @Argument(parsing: .postTerminator, help: "The arguments with which `tern` runs in the node.")
  var nodeArguments: [String] = []

  func run() throws {
    guard (1...NodeConfiguration.maxRealNodes).contains(number) else {
      throw ValidationError(
        "--number must be between 1 and \(NodeConfiguration.maxRealNodes), not \(number)")
    }
    let host = NodeHost(dataDirectory: dataDir)
    let node = host.node(number)
    guard !isInit else { return try NodeInit.run(node, apiServers: apiServers, nodeArguments: nodeArguments) }
    try NodeMachine.run(
      node,
      initArguments: [
        "node-machine", "--init", "--data-dir", host.directory, "--number", "\(number)", "--api-servers",
        apiServers,
        "--",
      ] + nodeArguments)
  }
}
