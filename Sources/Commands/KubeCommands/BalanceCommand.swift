import ArgumentParser
import CommandSupport
import FailureDetection
import FloatingAddress
import Glibc
import HTTP
import Host
import LoadBalancer
import Logging
import NIOCore
import NIOPosix
import PKI
import Sockets
import StoreConfiguration

struct BalanceCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "balance",
    abstract: "Run a TCP load balancer for several API servers.",
    discussion: """
      Run it on the same machine as kubectl or any other client that accepts only one server address. Each \
      connection is forwarded unchanged to an API server that is ready. If a server stops responding, new \
      connections go to the others. If it stays silent, its connections are reset so that their clients \
      reconnect. `tern up` starts a load balancer itself.

      With --floating, run it on every master with the same flags. One of them holds the address of --listen, \
      and another takes it over when that machine is lost.

      \(DurationArgument.help)
      """)

  @Option(help: ArgumentHelp("Address to listen on.", valueName: "host:port"))
  var listen = "127.0.0.1:6443"

  @Option(help: ArgumentHelp("Comma-separated list of API server addresses.", valueName: "host:port,…"))
  var servers: String?

  @Option(
    help: ArgumentHelp(
      "File with one such address on each line, in place of --servers. It is reloaded when it changes.",
      valueName: "file"), completion: .file())
  var serversFile: String?

  @Option(
    help: ArgumentHelp(
      """
      Time without a response to pings after which a server, or the holder of a floating address, is \
      left. It grows up to five times for one that has been slow. (default: 200ms, and see --reset-timeout)
      """, valueName: "duration"))
  var failureTimeout: DurationArgument?

  @Option(
    help: ArgumentHelp(
      """
      Least time without a sign of life before connections are reset or a floating address moves. Until \
      then only new connections avoid a server. (default: --failure-timeout if given, otherwise 2s)
      """, valueName: "duration"))
  var resetTimeout: DurationArgument?

  @Option(
    help: ArgumentHelp(
      """
      The API servers' key of the same flag, sa.key in their --cert-dir. With it, they learn each client's \
      address for their audit log and rate limits. It is reloaded when it changes.
      """, valueName: "file"), completion: .file())
  var serviceAccountSigningKeyFile: String?

  @OptionGroup(title: "Floating address") var floating: FloatingOptions

  @Option(
    help: ArgumentHelp("Lock this directory, so that `tern down` can find the process.", visibility: .hidden))
  var claim: String?

  func validate() throws {
    guard (servers == nil) != (serversFile == nil) else {
      throw ValidationError("give either --servers or --servers-file")
    }
    for (flag, timeout) in [("--failure-timeout", failureTimeout), ("--reset-timeout", resetTimeout)] {
      guard let timeout, !(Duration.milliseconds(50) ... .seconds(3600)).contains(timeout.duration) else {
        continue
      }
      throw ValidationError("\(flag): expected a duration between 50ms and 1h")
    }
  }

  private var bounds: FailureDetector.Bounds {
    let usual = FailureDetector.Bounds()
    return FailureDetector.Bounds(
      minimum: failureTimeout?.duration ?? usual.minimum,
      cut: (resetTimeout ?? failureTimeout)?.duration ?? usual.cut)
  }

  func run() async throws {
    FileLimit.raise()
    Signals.ignoreBrokenPipes()
    let signals = Signals.pipe([SIGTERM, SIGINT])
    let lock = try claim.map { try DirectoryLock($0) }
    defer { withExtendedLifetime(lock) {} }
    guard let address = Address(url: listen) else {
      throw ValidationError("--listen: expected host:port, not '\(listen)'")
    }
    let targets = try readServers()
    let logger = Logger(
      label: "tern.balance", name: "balancer", LogConfiguration(level: .info, format: .text))
    let election = try floating.prepare(address, bounds: bounds, logger: logger)
    let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
    group.joinHeartbeat()
    var limits = LoadBalancer.Limits()
    limits.onConnectionLimit = { [limit = limits.maxConnections] in
      logger.warning(
        "too many connections; closing idle ones or refusing new ones", metadata: ["limit": "\(limit)"])
    }
    let (balancer, socket): (LoadBalancer, any Channel)
    do {
      (balancer, socket) = try await LoadBalancer.start(
        host: address.host, port: address.port, servers: targets, group: group, limits: limits,
        isFloating: election != nil)
    } catch {
      logger.critical("cannot listen on \(address): \(error)")
      throw ExitCode.failure
    }
    logger.info("serving", metadata: ["address": "\(address)"])
    let reloading = Task { await followServersFile(from: targets, balancer, logger) }
    defer { reloading.cancel() }
    let signing = Task { await followSigningKey(balancer, logger) }
    defer { signing.cancel() }
    let probing = Task {
      await balancer.probe(bounds: bounds) { server, isReady in
        logger.notice(
          isReady ? "API server is ready again" : "API server is silent or not ready; routing to the others",
          metadata: ["server": "\(server.host):\(server.port)"])
      }
    }
    if let election {
      let keeping = Task {
        try await FloatingAddress.run(election.options, on: election.link, for: balancer, logger: logger)
      }
      Signals.watch(signals) { _ in
        Task {
          await balancer.drain(socket, servesOwnMachine: true)
          keeping.cancel()
        }
      }
      try await keeping.value
      probing.cancel()
    } else {
      Signals.watch(signals) { _ in probing.cancel() }
    }
    await probing.value
    try await group.shutdownGracefully()
  }

  private func readServers() throws -> [LoadBalancer.Server] {
    func failure(_ problem: String) -> any Error {
      guard let serversFile else { return ValidationError("--servers: \(problem)") }
      return CommandFailure("\(serversFile): \(problem)", status: .configuration)
    }
    var text = servers ?? ""
    do { text = try serversFile.map { try SmallFile.readText($0, limit: 1 << 14) } ?? text } catch {
      throw CommandFailure("\(error)", status: .configuration)
    }
    let targets = try text.split { $0 == "," || $0.isWhitespace }.map { word in
      guard let server = Address(url: word) else { throw failure("expected host:port, not '\(word)'") }
      return LoadBalancer.Server(host: server.host, port: server.port)
    }
    guard !targets.isEmpty else { throw failure("at least one server is required") }
    return targets
  }

  /// The balancer serves also without the key, which the first API server may not have made yet.
  private func followSigningKey(_ balancer: LoadBalancer, _ logger: Logger) async {
    guard let file = serviceAccountSigningKeyFile else { return }
    var (present, lastProblem): ([UInt8]?, String?) = (nil, nil)
    repeat {
      do {
        let pem = try SmallFile.read(file, limit: 1 << 16)
        if pem != present { balancer.signProxyHeaders(with: ProxyHeader.Key(try PrivateKey(pem: pem))) }
        (present, lastProblem) = (pem, nil)
      } catch {
        if lastProblem != "\(error)" {
          logger.error("cannot use \(file), so the API servers may not see the clients' addresses: \(error)")
        }
        lastProblem = "\(error)"
      }
    } while await Task.nextRound(of: .seconds(2))
  }

  private func followServersFile(
    from first: [LoadBalancer.Server], _ balancer: LoadBalancer, _ logger: Logger
  )
    async
  {
    var present = first
    var lastProblem: String?
    while serversFile != nil, await Task.nextRound(of: .seconds(1)) {
      do {
        let targets = try readServers()
        lastProblem = nil
        guard targets != present else { continue }
        present = targets
        balancer.setServers(targets)
        let list = targets.map { "\($0.host):\($0.port)" }.joined(separator: ",")
        logger.notice("the API servers have changed", metadata: ["servers": "\(list)"])
      } catch {
        if lastProblem != "\(error)" { logger.error("keeping the present API servers: \(error)") }
        lastProblem = "\(error)"
      }
    }
  }
}
