import ArgumentParser
import BootstrapTokens
import CommandSupport
import ComponentSupport
import Host
import JoinTokens
import KubeClient
import KubeObject
import NIOPosix

struct TokenCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "token",
    abstract: "Create, list and delete the tokens with which machines join as nodes.",
    discussion: """
      The API servers need --enable-bootstrap-token-auth, and the kubeconfig the rights of an administrator. \
      Whoever has a token can get the credentials of any node, so keep it secret and short-lived.
      """,
    subcommands: [Create.self, List.self, Delete.self])

  struct Options: ParsableArguments {
    @Option(
      help: ArgumentHelp(
        "Kubeconfig of an administrator. Defaults to KUBECONFIG or ~/.kube/config.", valueName: "file"),
      completion: .file())
    var kubeconfig: String?

    @Option(help: ArgumentHelp("Output format.", valueName: "format"))
    var output = OutputFormat.text

    func withTokens<Result>(_ body: (JoinTokens) async throws -> Result) async throws(CommandFailure)
      -> Result
    {
      do {
        let config = try KubeConfig.load(path: kubeconfig)
        let client = try KubeClient(config, group: MultiThreadedEventLoopGroup.singleton)
        defer { client.close() }
        return try await body(JoinTokens(client: client, config: config))
      } catch {
        throw CommandFailure((error as? APIStatus)?.message ?? "\(error)")
      }
    }
  }

  struct Create: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      abstract: "Create a token, and print the command that joins a machine with it.",
      discussion: """
        Also publishes the CA in kube-public/cluster-info, and creates the role bindings with which nodes get and \
        renew their certificates and read Services and other Nodes.

        \(DurationArgument.help)
        """)

    @Option(
      help: ArgumentHelp("Time after which the token is deleted, or 0 for never.", valueName: "duration"))
    var ttl: DurationArgument = 86_400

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

    func run() async throws {
      let servers = try servers.map { try JoinFlags.servers($0, flag: "--servers") }
      try JoinFlags.check(ranges: clusterCidr)
      let expiration = ttl.duration > .zero ? Timestamp.now().adding(seconds: Int64(ttl.wholeSeconds)) : nil
      let invitation = try await options.withTokens { tokens in
        let invitation = try await tokens.create(
          expiration: expiration, description: description, servers: servers, clusterCIDR: clusterCidr)
        if (try? await tokens.isAccepted(invitation.token)) == false {
          StandardError.print(
            "warning: the API server does not accept the token. Start it with --enable-bootstrap-token-auth.")
        }
        return invitation
      }
      try options.output.print(invitation, text: invitation.command)
    }
  }

  struct List: AsyncParsableCommand {
    static let configuration = CommandConfiguration(abstract: "List the tokens, without their secrets.")

    @OptionGroup var options: Options

    func run() async throws {
      let tokens = try await options.withTokens { try await $0.list() }
      func line(_ id: String, _ expires: String, _ description: String) -> String {
        let padding = String(repeating: " ", count: max(22 - expires.count, 2))
        return id + "  " + expires + padding + description.escapingControlCharacters
      }
      let lines = tokens.map { line($0.id, $0.expires ?? "never", $0.description) }
      try options.output.print(
        ["tokens": tokens], text: ([line("ID    ", "EXPIRES", "DESCRIPTION")] + lines).joined(separator: "\n")
      )
    }
  }

  struct Delete: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      abstract: "Delete tokens. Nodes that have joined with them are not affected.")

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

  /// Never empty. The URLs are printed in a shell command, so they must be plain.
}
