import ArgumentParser
import Configuration
import Glibc
import LoadBalancer
import Logging
import NIOCore
import NIOPosix

struct BalanceCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "balance",
    abstract: "Give several API servers one address.",
    discussion: """
      For kubectl and all that know only one server, on the machine where they run: connections go, as they are, to \
      an API server that is ready. When one falls silent its connections are closed, so that their clients come back \
      to another. `tern up` runs one.
      """)

  @Option(help: ArgumentHelp("Where to listen.", valueName: "host:port"))
  var listen = "127.0.0.1:6443"

  @Option(help: ArgumentHelp("The API servers, with commas between them.", valueName: "host:port,…"))
  var servers: String

  @Option(help: ArgumentHelp("A directory that is held by this process alone.", visibility: .hidden))
  var claim: String?

  func run() async throws {
    Signals.ignoreBrokenPipes()
    let signals = Signals.pipe([SIGTERM, SIGINT])
    let holder = try claim.map(ServiceDirectory.claim)
    defer { withExtendedLifetime(holder) {} }
    guard let address = Address(listen) else {
      throw ValidationError("--listen: '\(listen)' is not host:port")
    }
    let targets = try servers.split(separator: ",").map { text in
      guard let server = Address(text) else { throw ValidationError("--servers: '\(text)' is not host:port") }
      return LoadBalancer.Server(host: server.host, port: server.port)
    }
    guard !targets.isEmpty else { throw ValidationError("--servers names none") }
    let logger = Logger(label: "tern.balance") { _ in
      MemberLogHandler(format: .text, member: "balancer", logLevel: .info)
    }
    let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
    let balancer: LoadBalancer
    do {
      (balancer, _) = try await LoadBalancer.start(
        host: address.host, port: address.port, servers: targets, group: group)
    } catch {
      logger.critical("cannot listen on \(address): \(error)")
      throw ExitCode.failure
    }
    logger.info("serving", metadata: ["address": "\(address)"])
    let probing = Task {
      await balancer.probe { server, isReady in
        logger.notice(
          isReady ? "a server is back" : "a server is silent",
          metadata: ["server": "\(server.host):\(server.port)"])
      }
    }
    Signals.watch(signals) { _ in probing.cancel() }
    await probing.value
    try await group.shutdownGracefully()
  }
}
