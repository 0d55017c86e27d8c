import ArgumentParser
import BootstrapTokens
import ComponentSupport
import Host
import MachineSetup
import NodeSupervisor

struct JoinCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "join",
    abstract: "Join this machine to a cluster, as a node or as a master.",
    discussion: """
      Run it as root, as `tern init` or `tern token create` has printed it. It checks the machine, gets its \
      credentials, enables tern.service, and waits until the machine is a ready node. After an interruption, run \
      it again. The token is sent only to a server with the given CA, and is not stored.

      A master takes the place of a dead one that has its name or address. If a dead master keeps the store from \
      adding another, it is removed too. A master that is running is never removed.
      """)

  @Argument(help: ArgumentHelp("Comma-separated URLs of the API servers.", valueName: "urls"))
  var servers: String

  @Flag(help: "Join as a master. That needs a master's token.")
  var master = false

  @Option(
    help: ArgumentHelp("The token. A master takes the first unused one of several.", valueName: "tokens"))
  var token: String?

  @Option(
    help: ArgumentHelp(
      "Read the value of --token from this file, which may be /dev/stdin.", valueName: "file"),
    completion: .file())
  var tokenFile: String?

  @Option(
    help: ArgumentHelp(
      "Hash of the public key of the cluster's CA. Several are separated by commas.", valueName: "sha256:hex")
  )
  var caHash: String

  @Option(help: ArgumentHelp("With --master, remove this dead master first.", valueName: "name"))
  var replace: String?

  @OptionGroup var options: SetupOptions

  func validate() throws {
    guard (token == nil) != (tokenFile == nil) else {
      throw ValidationError("give either --token or --token-file")
    }
    guard replace == nil || master else { throw ValidationError("--replace needs --master") }
  }

  func run() async throws {
    let text = try token ?? SmallFile.readText(tokenFile ?? "", limit: 4096)
    let words = text.split { $0 == "," || $0.isWhitespace }.map(String.init)
    for word in words { ProcessArguments.erase(BootstrapToken(word)?.secret ?? word) }
    guard !words.isEmpty, words.allSatisfy({ BootstrapToken($0) != nil }) else {
      throw ValidationError("a token has the form abcdef.0123456789abcdef. Copy the whole command.")
    }
    let pins = caHash.lowercased().split(separator: ",").map(String.init)
    guard !pins.isEmpty, pins.allSatisfy(ClusterInfo.isPin) else {
      throw ValidationError("--ca-hash needs sha256: and 64 hexadecimal digits")
    }
    let invitation = MachineSetup.Invitation(
      servers: try JoinFlags.servers(servers, flag: "<urls>"), pins: pins, tokens: words)
    try await options.run(master ? .joinMaster(invitation, replacing: replace) : .joinNode(invitation))
  }
}
