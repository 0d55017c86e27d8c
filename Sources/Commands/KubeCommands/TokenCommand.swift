import ArgumentParser
import BootstrapTokens
import CommandSupport
import ComponentSupport
import Glibc
import Host
import HostNetworking
import JoinTokens
import KubeClient
import KubeObject
import Logging
import MachineState
import NIOPosix
import Reporting

struct TokenCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "token",
    abstract: "Create, list and delete the tokens with which machines join as nodes, masters or arbiters.",
    discussion: """
      The API servers need --enable-bootstrap-token-auth, and the kubeconfig the rights of an administrator. \
      On a master that `tern init` or `tern join` has set up, `sudo tern token` needs no flags. Whoever has a node's \
      token can get the credentials of any node, and whoever has a master's token the cluster's private keys, so \
      keep them secret and short-lived.
      """,
    subcommands: [Create.self, List.self, Delete.self])

  struct Options: ParsableArguments {
    @Option(
      help: ArgumentHelp(
        """
        Kubeconfig of an administrator. Defaults to KUBECONFIG, then for root on a master to its admin.conf, then \
        to ~/.kube/config.
        """, valueName: "file"),
      completion: .file())
    var kubeconfig: String?

    @Option(name: .shortAndLong, help: ArgumentHelp("Output format.", valueName: "format"))
    var output = OutputFormat.text

    /// Whether `tern init` or `tern join` has set up this machine.
    var isOnMachine: Bool { access(MachineLayout().configurationFile, F_OK) == 0 }

    /// Returns this machine if it is a master whose own credentials are to be used.
    func master() throws -> Machine? {
      guard isOnMachine, geteuid() == 0, kubeconfig == nil,
        KubeConfig.processEnvironment("KUBECONFIG")?.isEmpty != false
      else { return nil }
      let machine = try Machine.load(logger: Logger(label: "token"))
      return machine.isMaster ? machine : nil
    }

    func withTokens<Result>(_ body: (JoinTokens) async throws -> Result) async throws(CommandFailure)
      -> Result
    {
      try await withClient { try await body(JoinTokens(client: $0, config: $1)) }
    }

    func withClient<Result>(_ body: (KubeClient, KubeConfig) async throws -> Result)
      async throws(CommandFailure) -> Result
    {
      do {
        let config = try master()?.kubeconfig() ?? loadKubeconfig()
        let client = try KubeClient(config, group: MultiThreadedEventLoopGroup.singleton)
        defer { client.close() }
        return try await body(client, config)
      } catch {
        throw CommandFailure(error.explanation)
      }
    }

    private func loadKubeconfig() throws -> KubeConfig {
      do {
        return try KubeConfig.load(path: kubeconfig)
      } catch {
        guard isOnMachine, kubeconfig == nil else { throw error }
        throw CommandFailure("\(error). Or run the command with sudo on a master.")
      }
    }
  }

  struct Create: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "create", abstract: "Create a token, and print the command that joins a machine with it.",
      discussion: """
        Also publishes the CA in kube-public/cluster-info, and creates the role bindings with which nodes get and \
        renew their certificates and read Services and other Nodes.

        The command is `tern join` for a master's token, and on a machine that `tern init` or `tern join` has set \
        up. Otherwise it is `tern node --join`.

        \(DurationArgument.help)
        """)

    @Flag(
      help: "Create a token with which one machine joins as a master, and gets the cluster's private keys.")
    var master = false

    @Flag(help: "Print the command with which one machine joins as an arbiter, and gets the store's keys.")
    var arbiter = false

    @Option(
      help: ArgumentHelp(
        "With --master, how many masters can join with the command. Defaults to 1.", valueName: "n"))
    var count: Int?

    @Option(
      help: ArgumentHelp(
        "Time after which the token expires. Defaults to 24h, and with --master or --arbiter to 2h. For a node's token, 0 means never.",
        valueName: "duration"))
    var ttl: DurationArgument?

    @Option(help: ArgumentHelp("What the token is for.", valueName: "text"))
    var description = ""

    @Option(
      help: ArgumentHelp(
        "Comma-separated URLs at which nodes reach the API servers. Defaults to the kubeconfig's and all that run.",
        valueName: "urls"))
    var servers: String?

    @Option(
      help: ArgumentHelp("Ranges of all pod IPs, for the nodes that join from now on.", valueName: "cidrs"))
    var clusterCidr: String?

    @OptionGroup var options: Options

    func validate() throws {
      guard !(master && arbiter) else { throw ValidationError("give either --master or --arbiter") }
      guard master || count == nil else {
        throw ValidationError(
          "--count needs --master. "
            + (arbiter ? "A cluster has one arbiter." : "Any number of nodes can share one token."))
      }
      guard master || arbiter else { return }
      guard (1...MasterTokens.maxCount).contains(count ?? 1) else {
        throw ValidationError("--count: expected 1 to \(MasterTokens.maxCount)")
      }
      guard ttl?.duration != .zero else { throw ValidationError("--ttl: a master's token must expire") }
      guard clusterCidr == nil else { throw ValidationError("--cluster-cidr is only for a node's token") }
    }

    func run() async throws {
      let given = try servers.map { try JoinFlags.servers($0, flag: "--servers") }
      try JoinFlags.check(ranges: clusterCidr)
      let settings = try options.master().map { try ClusterSettings.load($0.layout) }
      let servers = given ?? settings?.apiServers
      let ttl = ttl ?? (master || arbiter ? 7200 : 86_400)
      let expiration = Timestamp.now().adding(seconds: Int64(ttl.wholeSeconds))
      var invitation =
        if master {
          try await inviteMasters(servers, until: expiration)
        } else if arbiter {
          try await inviteArbiter(servers, until: expiration)
        } else {
          try await inviteNodes(
            servers, until: ttl.duration > .zero ? expiration : nil,
            pods: clusterCidr ?? settings?.podNetworks.commaSeparated, mode: settings?.chosenNetworkMode)
        }
      if settings?.hasExternalCloudProvider == true, !arbiter { invitation.append(flag: ExternalCloud.flag) }
      try options.output.print(
        invitation, text: options.isOnMachine ? invitation.joinCommand : invitation.command)
    }

    private func inviteNodes(
      _ servers: [ServerAddress]?, until expiration: Timestamp?, pods: String?, mode: NetworkMode?
    )
      async throws -> JoinTokens.Invitation
    {
      try await options.withTokens { tokens in
        let invitation = try await tokens.create(
          expiration: expiration, description: description, servers: servers, clusterCIDR: pods,
          networkMode: mode)
        if (try? await tokens.isAccepted(invitation.token)) == false {
          StandardError.print(
            "warning: the API server does not accept the token. Start it with --enable-bootstrap-token-auth.")
        }
        return invitation
      }
    }

    private func inviteArbiter(_ servers: [ServerAddress]?, until expiration: Timestamp) async throws
      -> JoinTokens.Invitation
    {
      if let master = try options.master() { try Self.warnOfObstacles(master) }
      return try await options.withClient { client, config in
        let tokens = MasterTokens(client: client, config: config)
        try await tokens.checkAreAccepted()
        try await tokens.checkMachinesHaveOneVersion()
        return try await tokens.inviteArbiter(
          expiration: expiration, description: description, servers: servers)
      }
    }

    /// The join refuses too few masters and a second arbiter, but only after it has received the store's keys.
    private static func warnOfObstacles(_ master: Machine) throws {
      let settings = try ClusterSettings.load(master.layout)
      if settings.controlPlane.count < 2 {
        StandardError.print("warning: an arbiter needs two masters, so join the second one first.")
      }
      if let name = settings.arbiter?.name {
        StandardError.print(
          "warning: a cluster takes one arbiter, so this command only serves \(name) or a machine that replaces it."
        )
      }
      let encryption = try YAML.parse(SmallFile.read(master.layout.encryptionFile))
      let rule = encryption.array(at: "resources").first { rule in
        rule.strings(at: "resources").contains { ["secrets", "*.", "*.*"].contains($0) }
      }
      guard rule?.array(at: "providers").first.map({ $0["identity"] != nil }) ?? true else { return }
      StandardError.print(
        "warning: Secrets are not encrypted, so the arbiter's disk will have them in clear. See docs/secure/encryption.md."
      )
    }

    private func inviteMasters(_ servers: [ServerAddress]?, until expiration: Timestamp) async throws
      -> JoinTokens.Invitation
    {
      try await options.withClient { client, config in
        let tokens = MasterTokens(client: client, config: config)
        try await tokens.checkAreAccepted()
        return try await tokens.invite(
          count: count ?? 1, expiration: expiration, description: description, servers: servers)
      }
    }
  }

  struct List: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "list", abstract: "List the tokens, without their secrets.")

    @OptionGroup var options: Options

    func run() async throws {
      let tokens = try await options.withTokens { try await $0.list() }
      var table = Table(["ID", "EXPIRES", "KIND", "STATE", "DESCRIPTION"].map { ($0, .left) })
      for token in tokens {
        let state = token.usedBy.map { "used by " + $0 } ?? (token.expired ? "expired" : "valid")
        table.add(
          [token.id, token.expires ?? "never", token.kind.rawValue, state, token.description]
            .map(\.escapingControlCharacters))
      }
      try options.output.print(["tokens": tokens], text: table.text())
    }
  }

  struct Delete: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "delete", abstract: "Delete tokens. Machines that have joined with them are not affected.")

    @Argument(
      help: ArgumentHelp("A token, or its ID: the six characters before the dot.", valueName: "token"))
    var tokens: [String]

    @OptionGroup var options: Options

    func run() async throws {
      let ids = tokens.map { BootstrapToken($0)?.id ?? $0 }
      guard ids.allSatisfy(BootstrapToken.isID) else {
        throw ValidationError(
          "expected a token such as abcdef.0123456789abcdef, or its ID; see `tern token list`")
      }
      try await options.withTokens { for id in ids { try await $0.delete(id: id) } }
      try options.output.print(["deleted": ids], text: "deleted " + ids.joined(separator: ", "))
    }
  }
}
