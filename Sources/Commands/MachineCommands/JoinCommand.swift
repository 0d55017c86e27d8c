import ArgumentParser
import BootstrapTokens
import ComponentSupport
import Host
import MachineSetup
import NodeSupervisor

struct JoinCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "join",
    abstract: "Join this machine to a cluster, as a node, a master or an arbiter.",
    discussion: """
      Run it as root, as `tern init` or `tern token create` has printed it. It checks the machine, gets its \
      credentials, enables tern.service, and waits until the machine is a ready node. After an interruption, run \
      it again. The token is sent only to a server with the given CA, and is not stored.

      A master takes the place of a dead one that has its name or address. If a dead master keeps the store from \
      adding another, it is removed too. A master that is running is never removed.

      An arbiter is a small third machine for two masters. It votes in the store and has all its data, but runs no \
      API server and no pods. A master that joins with --replace takes the place of a running arbiter without a pause.
      """)

  @Argument(help: ArgumentHelp("Comma-separated URLs of the API servers.", valueName: "urls"))
  var servers: String

  @Flag(help: "Join as a master. That needs a master's token.")
  var master = false

  @Flag(help: "Join as an arbiter, with the command of `tern token create --arbiter`.")
  var arbiter = false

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

  @Option(
    help: ArgumentHelp(
      "With --master or --arbiter, remove this dead master first. A master can also replace a running arbiter.",
      valueName: "name"))
  var replace: String?

  @OptionGroup var options: SetupOptions

  func validate() throws {
    guard (token == nil) != (tokenFile == nil) else {
      throw ValidationError("give either --token or --token-file")
    }
    guard !(master && arbiter) else { throw ValidationError("give either --master or --arbiter") }
    guard replace == nil || master || arbiter else {
      throw ValidationError("--replace needs --master or --arbiter")
    }
    if arbiter, let flag = options.flagForPods {
      throw ValidationError("an arbiter runs no pods and has no kubelet to configure, so leave \(flag) out")
    }
  }

  func run() async throws {
    let text = try token ?? SmallFile.readText(tokenFile ?? "", limit: 4096)
    let words = text.split { $0 == "," || $0.isWhitespace }.map(String.init)
    for word in words { ProcessArguments.erase(BootstrapToken(word)?.secret ?? word) }
    guard !words.isEmpty, words.allSatisfy({ BootstrapToken($0) != nil }) else {
      throw ValidationError("a token has the form abcdef.0123456789abcdef. Copy the whole command.")
    }
    guard !arbiter || words.count == 2 else {
      throw ValidationError(
        "--arbiter needs the two tokens that `tern token create --arbiter` prints on a master")
    }
    let pins = caHash.lowercased().split(separator: ",").map(String.init)
    guard !pins.isEmpty, pins.allSatisfy(ClusterInfo.isPin) else {
      throw ValidationError("--ca-hash needs sha256: and 64 hexadecimal digits")
    }
    let invitation = MachineSetup.Invitation(
      servers: try JoinFlags.servers(servers, flag: "<urls>"), pins: pins, tokens: words)
    guard !arbiter else { return try await options.run(.joinArbiter(invitation, replacing: replace)) }
    try await options.run(master ? .joinMaster(invitation, replacing: replace) : .joinNode(invitation))
  }
}
