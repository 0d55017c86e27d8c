import ArgumentParser
import CommandSupport
import EtcdClient
import Host
package import StoreAdministration
import StoreConfiguration

struct MemberCommand: AsyncParsableCommand {
  static let configuration = makeConfiguration(remove: Remove.self)

  static func makeConfiguration(remove: any ParsableCommand.Type) -> CommandConfiguration {
    CommandConfiguration(
      commandName: "member",
      abstract: "List, add, remove, update or promote the members of a running cluster.",
      discussion: "A change that would lose the quorum is refused. Change one member at a time.",
      subcommands: [List.self, Add.self, remove, Update.self, Promote.self])
  }

  struct List: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "list", abstract: "List the members, as the leader knows them.")

    @OptionGroup var options: MemberOptions

    func run() async throws {
      try await options.run(writes: false) { try await $0.list() }
    }
  }

  struct Add: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "add", abstract: "Add a member, and show how to start it.",
      discussion: """
        The member votes as soon as it has started and caught up. With --learner, it votes only after \
        `tern member promote`.
        """)

    @Argument(help: "The new member's name.")
    var name: String

    @OptionGroup var peer: PeerURLOptions

    @Flag(help: "Add it as a learner, which receives the log but does not vote.")
    var learner = false

    @OptionGroup var options: MemberOptions

    func validate() throws {
      // The name is printed in lines that are meant to be pasted into a shell.
      guard !name.isEmpty, name.allSatisfy({ $0.isLetter || $0.isNumber || "-_.".contains($0) }) else {
        throw ValidationError("the name must consist of letters, digits, '-', '_' and '.'")
      }
    }

    func run() async throws {
      if options.target.endpoints == nil, options.target.selection.hasFile {
        try checkScheme(against: options.target.selection.load())
      }
      try await options.run { try await $0.add(name: name, peerURLs: peer.urls, isLearner: learner) }
    }

    /// The new member finds its place by its URL, so it could never join under one that its file cannot have.
    private func checkScheme(against cluster: ClusterConfiguration) throws(CommandFailure) {
      guard var url = peer.urls.first.flatMap({ MemberURL($0) }) else { return }
      let isPossible = url.usesTLS ? cluster.tls.peer != nil : cluster.tls.peer?.isOptional != false
      if isPossible { return }
      url.usesTLS.toggle()
      throw CommandFailure(
        "the peers in \(options.target.selection.source) use \(url.usesTLS ? "" : "no ")TLS, so nothing was added.\n"
          + "Write --peer-urls \(url)", status: .usage)
    }
  }

  struct Remove: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "remove", abstract: "Remove a member for good.")

    @OptionGroup var arguments: MemberRemovalArguments

    func run() async throws { try await arguments.run() }
  }

  struct Update: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "update", abstract: "Change where the peers reach a member.")

    @Argument(help: "The member's name or hexadecimal ID.")
    var member: String

    @OptionGroup var peer: PeerURLOptions
    @OptionGroup var options: MemberOptions

    func run() async throws {
      try await options.run { try await $0.update(member, peerURLs: peer.urls) }
    }
  }

  struct Promote: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "promote", abstract: "Make a learner that has caught up a voter.")

    @Argument(help: "The learner's name or hexadecimal ID.")
    var member: String

    @OptionGroup var options: MemberOptions

    func run() async throws {
      try await options.run { try await $0.promote(member) }
    }
  }
}

package struct MemberRemovalArguments: ParsableArguments {
  @Argument(help: "The member's name or hexadecimal ID.")
  var member: String

  @OptionGroup var options: MemberOptions

  package init() {}

  package var meansThisMachine: Bool {
    options.target.endpoints == nil && options.target.cluster.meansThisMachine
  }

  package func run() async throws { try await options.run { try await $0.remove(member) } }

  package func run(_ remove: (MemberAdministration, String) async throws -> MemberReport) async throws {
    try await options.run { try await remove($0, member) }
  }
}

struct PeerURLOptions: ParsableArguments {
  @Option(
    name: .customLong("peer-urls"),
    help: ArgumentHelp(
      "Comma-separated URLs at which the peers reach the member, such as https://10.0.0.4:2380.",
      valueName: "list"))
  var list: String

  var urls: [String] { list.split(separator: ",", omittingEmptySubsequences: false).map(String.init) }

  func validate() throws {
    if let invalid = urls.first(where: { MemberURL($0) == nil }) {
      throw ValidationError("--peer-urls: '\(invalid)' is neither http://HOST:PORT nor https://HOST:PORT")
    }
  }
}

struct MemberOptions: ParsableArguments {
  @OptionGroup var target: TargetOptions

  @Option(name: .shortAndLong, help: ArgumentHelp("Output format.", valueName: "format"))
  var output = OutputFormat.text

  func run(writes: Bool = true, _ action: (MemberAdministration) async throws -> MemberReport) async throws {
    let access = try await target.find(writes: writes)
    let client = try await EtcdClient.make(endpoints: access.endpoints, options: access.options)
    let report = try await action(MemberAdministration(client, of: access))
    await client.shutdown()
    try output.print(report, text: report.text)
  }
}
