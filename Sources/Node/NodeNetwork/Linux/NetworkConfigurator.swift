package import ComponentHost
internal import ControllerRuntime
internal import Glibc
internal import Host
internal import HostNetworking
package import KubeObject
internal import NIOCore
internal import Netlink
internal import Programs
internal import RawPackets
internal import WireGuard

/// Carries out the passes of a `NodeNetworkAgent` on this host.
package actor NetworkConfigurator {
  static let ip = Program("ip")
  private static let nft = Program("nft")
  /// The table is polled, because the notifications of nftables would also bring each change of the proxy's table.
  private static let pollInterval = Duration.seconds(1)
  /// Looking at iptables starts a process, and correcting firewalld reloads it.
  private static let firewallInterval = Duration.seconds(5)
  private static let firewallRetryInterval = Duration.seconds(60)
  private static let handoverRetryInterval = Duration.seconds(60)

  private let cniDirectory: String
  /// Nil until the node has a pod range.
  private var forwarding: ForwardingRules?
  private var forwardedFamilies: [IPAddress.Family] = []
  private var loadedRuleset: Ruleset?
  private var attemptedHandovers = HandoverRules()
  /// When the same rules are attempted again. The first pass does, because a former process may have left some.
  private var handoversDue = ContinuousClock.now
  private var announcer = Announcer()
  private var plugins: PluginLinks?
  private let encryption: EncryptionConfigurator

  /// `pluginDirectory` gets links to the CNI plugins of add-ons. `wireGuardDirectory` has the node's key and its tunnel.
  /// Only `removeAll` works without it, and then leaves those files.
  package init(cniDirectory: String, pluginDirectory: String? = nil, wireGuardDirectory: String? = nil) {
    self.cniDirectory = cniDirectory
    encryption = EncryptionConfigurator(directory: wireGuardDirectory)
    plugins = pluginDirectory.map { PluginLinks(in: $0) }
  }

  private var cniPath: String { "\(cniDirectory)/\(CNIConfiguration.fileName)" }

  /// Runs until it is cancelled, and leaves everything in place.
  package func run(_ link: ComponentLink<NodeNetworkAgent>) async throws {
    NeighborPinger(link).tick()
    try await withThrowingDiscardingTaskGroup { group in
      group.addTask { try await KernelNotices.watch(on: link.loop) { link.send { $0.hostChanged(at: $1) } } }
      group.addTask { await self.carryOutPasses(of: link) }
      group.addTask { await self.poll(for: link) }
      group.addTask { await self.keepFirewalls(for: link) }
    }
  }

  /// After a boot, this must come before the network, or the machine's own programs send to pods in clear.
  /// It needs only the saved tunnel, and does nothing on a node that does not encrypt.
  package func restoreGuards() async throws {
    if await encryption.isCorrupt {
      throw CommandFailure(
        "the pods' addresses are not guarded, because tunnel.json in --wireguard-dir is corrupt. "
          + "Start Tern, which writes it again.")
    }
    guard let tunnel = await encryption.saved, tunnel.isEnforced else { return }
    let failures = await encryption.setUpGuards(of: tunnel, on: EncryptedLink())
    if let failure = failures.first { throw failure }
  }

  /// After a boot, this must come before the kubelet: it closes the ways in clear on a node that encrypts, and gives
  /// the first pods the tunnel's MTU. Throws if packets of pods could leave in clear.
  package func prepareForPods(clusterRanges: [CIDR]) async throws {
    let unknown = EncryptedTunnel(
      isEnforced: true, podRanges: [], guardedRanges: clusterRanges.map(\.canonical))
    let (saved, isCorrupt) = await (encryption.saved, encryption.isCorrupt)
    guard let tunnel = isCorrupt && !clusterRanges.isEmpty ? unknown : saved, tunnel.isEnforced else {
      return
    }
    let host = try await readHost()
    try await encryption.close(tunnel, on: host.encryptedLink)
    // The first pass repeats what fails from here on, and reports it.
    try? await encryption.loadGuard(of: tunnel)
    try? await encryption.guardServices(tunnel.serviceRanges, beside: tunnel.guardedRanges)
    guard !host.hasBridge, let present = host.cniConfiguration, let mtu = tunnel.mtu,
      !tunnel.podRanges.isEmpty,
      mtu != CNIConfiguration.mtu(in: present)
    else { return }
    let json = CNIConfiguration.json(podRanges: tunnel.podRanges, mtu: mtu, present: present)
    try? Self.write(json.pretty(), to: cniPath, in: cniDirectory)
  }

  private func poll(for link: ComponentLink<NodeNetworkAgent>) async {
    while await Task.nextRound(of: Self.pollInterval) {
      if loadedRuleset?.differsFromKernel == true {
        loadedRuleset = nil
        let message = "another program has changed the table \(Ruleset.tableName), so it is replaced"
        link.send { $0.hostChanged(at: $1) + [.log(.warning, message)] }
      }
      if let message = await encryption.takeDisturbance() {
        link.send { $0.hostChanged(at: $1) + [.log(.warning, message)] }
      }
      // A pass that cannot turn it on again is repeated with a backoff.
      if forwardedFamilies.contains(where: { Self.forwardingSysctl($0).value == 0 }) {
        forwardedFamilies = []
        let message = "another program has turned IP forwarding off, so it is turned on again"
        link.send { $0.hostChanged(at: $1) + [.log(.warning, message)] }
      }
      for (isFailure, message) in plugins?.update() ?? [] {
        link.send { _, _ in [.log(isFailure ? .warning : .info, message)] }
      }
      let contested = announcer.takeContested()
      if !contested.isEmpty { link.send { $0.heardAnnouncements(of: contested, at: $1) } }
    }
  }

  /// Apart from the passes, so that a firewall that hangs holds up no route or address.
  private func keepFirewalls(for link: ComponentLink<NodeNetworkAgent>) async {
    var attempted: ForwardingRules?
    var applied: ForwardingRules?
    var due = ContinuousClock.now
    while await Task.nextRound(of: Self.pollInterval) {
      guard let rules = forwarding, rules != attempted || due <= .now else { continue }
      attempted = rules
      do {
        let isReloaded = try await ForwardingFirewall.correctFirewalld(rules, verifies: rules != applied)
        for firewall in try await ForwardingFirewall.correctIptables(rules)
          + (isReloaded ? ["firewalld"] : [])
        {
          link.send { _, _ in [.log(.info, "added rules to \(firewall) that forward the pods' traffic")] }
        }
        (applied, due) = (rules, .now + Self.firewallInterval)
      } catch {
        (applied, due) = (nil, .now + Self.firewallRetryInterval)
        let message = "the firewall may drop the pods' traffic, because no rule can be added to it: \(error)"
        if !Task.isCancelled { link.send { _, _ in [.log(.warning, message)] } }
      }
    }
  }

  private func carryOutPasses(of link: ComponentLink<NodeNetworkAgent>) async {
    for await pass in link.effects {
      let outcome = await carryOut(pass)
      if Task.isCancelled { return }
      link.send { $0.finished(outcome, at: $1) }
    }
  }

  /// Removes the routes, the tunnels, the key, the addresses, the tables, the CNI configuration and the rules in firewalls. The bridge
  /// belongs to the pods.
  package func removeAll() async throws {
    let host = try await readHost()
    try await Self.run(NetworkPlan(DesiredNetwork(), on: host).commands)
    try await encryption.remove(on: host.encryptedLink)
    if Self.nft.path != nil {
      try await Self.nft.run(["-f", "-"], input: Array((Ruleset().removal + HandoverRules().script).utf8))
    }
    guard unlink(cniPath) == 0 || errno == ENOENT else { throw SystemFailure("remove \(cniPath)") }
    try await ForwardingFirewall.remove()
  }

  /// A step that fails does not hold up the others.
  private func carryOut(_ pass: NodeNetworkAgent.Pass) async -> NodeNetworkAgent.Outcome {
    let host: HostNetwork
    do { host = try await readHost() } catch {
      return .init(isPodNetworkReady: false, problems: ["cannot read the host's network: \(error)"])
    }
    let plan =
      pass.network.map { NetworkPlan($0, on: host, announcing: pass.announced) }
      ?? NetworkPlan(renewing: host, except: pass.yielded)
    if let ranges = pass.network?.podRanges, !ranges.isEmpty {
      forwarding = ForwardingRules(podRanges: ranges)
    }
    var outcome = NodeNetworkAgent.Outcome(isPodNetworkReady: true, problems: plan.problems)
    (outcome.report, outcome.staleAddresses) = (plan.report, plan.staleAddresses)
    outcome.pingAddresses = plan.pingAddresses
    if let tunnel = plan.encryptedTunnel {
      let result = await encryption.setUp(
        tunnel, keyless: plan.keylessNodes, nodeName: pass.nodeName, on: host.encryptedLink)
      (outcome.encryption, outcome.isEncryptionPending) = (result.report, result.isPending)
      if let problem = result.report.problem {
        outcome.problems.append(
          "cannot set up WireGuard: \(problem.split(separator: "\n").joined(separator: ". "))")
        // A new node is to get no pods that could reach no others.
        outcome.isPodNetworkReady = !tunnel.isEnforced || host.cniConfiguration != nil
      }
    }
    do {
      try await load(plan.ruleset)
      outcome.problems += await Self.setUpTunnels(plan)
    } catch {
      outcome.problems.append("pods cannot reach addresses outside the cluster: \(error)")
    }
    do { try await load(pass.handovers) } catch {
      outcome.problems.append("a LoadBalancer address that moves here loses its connections: \(error)")
    }
    do { try await Self.run(plan.commands) } catch { outcome.problems.append("\(error)") }
    if plan.encryptedTunnel == nil, pass.network != nil { await endEncryption(plan, on: host, &outcome) }
    outcome.problems += announcer.carryOut(plan)
    for family in plan.forwardedFamilies {
      do { try Self.enableForwarding(family, on: host) } catch { outcome.problems.append("\(error)") }
    }
    forwardedFamilies = plan.forwardedFamilies.filter { Self.forwardingSysctl($0).value == 1 }
    if plan.removesCNIConfiguration, unlink(cniPath) != 0, errno != ENOENT {
      outcome.problems.append("\(SystemFailure("remove \(cniPath)"))")
    }
    // Last, because the node becomes ready as soon as the runtime finds the file.
    if outcome.isPodNetworkReady, let bytes = plan.cniConfiguration {
      let (directory, path) = (cniDirectory, cniPath)
      do { try await Task.detached { try Self.write(bytes, to: path, in: directory) }.value } catch {
        outcome.isPodNetworkReady = false
        outcome.problems.append("\(error)")
      }
    }
    return outcome
  }

  private func endEncryption(
    _ plan: NetworkPlan, on host: HostNetwork, _ outcome: inout NodeNetworkAgent.Outcome
  )
    async
  {
    do { try await encryption.remove(on: host.encryptedLink) } catch {
      return outcome.problems.append("cannot remove WireGuard: \(error)")
    }
    let problem = "its network mode is external\nEncrypt with the plugin that provides its pod network."
    outcome.encryption =
      plan.refusedEncryption.map { EncryptionReport($0, problem: problem) } ?? EncryptionReport()
  }

  private func readHost() async throws -> HostNetwork {
    var host = try await HostNetwork.read()
    (host.savedTunnel, host.hasCorruptTunnel) = await (encryption.saved, encryption.isCorrupt)
    host.cniConfiguration = try? JSONValue.parse(SmallFile.read(cniPath, limit: 1 << 20))
    let reservations = (try? Directories.names(in: AddressReservations.directory)) ?? []
    host.reservedAddresses = AddressReservations.addresses(among: reservations)
    return host
  }

  /// Returns the problems.
  private static func setUpTunnels(_ plan: NetworkPlan) async -> [String] {
    var problems: [String] = []
    for (program, commands) in [(ip, plan.tunnelCommands), (Program("bridge"), plan.endpointCommands)] {
      do { try await run(commands, with: program) } catch {
        problems.append(
          "cannot set up the overlay, which needs the kernel module vxlan and UDP port \(plan.report?.port ?? Overlay.port): \(error)"
        )
      }
    }
    return problems
  }

  static func run(_ commands: [String], with program: Program = ip, options: [String] = []) async throws {
    guard !commands.isEmpty else { return }
    do {
      try await program.run(
        options + ["-force", "-batch", "-"], input: Array((commands.joined(separator: "\n") + "\n").utf8))
    } catch {
      // `ip` names a command only by its line.
      let failed = error.description.split(separator: "Command failed -:").dropFirst().prefix(3)
        .compactMap { Int($0.prefix(while: \.isNumber)) }.filter { (1...commands.count).contains($0) }
      let lines = failed.map { "; line \($0) is `\(commands[$0 - 1])`" }.joined()
      throw CommandFailure("\(error)\(lines)")
    }
  }

  private func load(_ ruleset: Ruleset?) async throws {
    guard let ruleset, ruleset != loadedRuleset else { return }
    loadedRuleset = nil
    // The held addresses must not expire while nft hangs.
    try await Self.nft.run(["-f", "-"], input: Array(ruleset.script.utf8), timeout: .seconds(25))
    loadedRuleset = ruleset
  }

  /// It must come before the announcement of an address, so an nft that hangs delays the pass. Hence the
  /// next passes do not repeat a failure.
  private func load(_ handovers: HandoverRules) async throws {
    guard handovers != attemptedHandovers || handoversDue <= .now else { return }
    attemptedHandovers = handovers
    handoversDue = .now + Self.handoverRetryInterval
    guard !handovers.addresses.isEmpty || HandoverRules.isInKernel, Self.nft.path != nil else { return }
    try await Self.nft.run(["-f", "-"], input: Array(handovers.script.utf8), timeout: .seconds(5))
  }

  private static func forwardingSysctl(_ family: IPAddress.Family) -> NetworkSysctl {
    NetworkSysctl(family == .v4 ? "ipv4/ip_forward" : "ipv6/conf/all/forwarding")
  }

  /// The bridge plugin does this too, but a node forwards Service traffic before it has a pod. The setting belongs
  /// to the network namespace.
  private static func enableForwarding(_ family: IPAddress.Family, on host: HostNetwork) throws {
    let forwarding = forwardingSysctl(family)
    if family == .v6, forwarding.value == 0 {
      // A router ignores advertisements unless this is 2, so the machine would lose its default route.
      for link in host.links where link.name != CNIConfiguration.bridgeName {
        let advertisements = NetworkSysctl("ipv6/conf/\(link.name)/accept_ra")
        if advertisements.value == 1 { try advertisements.set(to: 2) }
      }
    }
    try forwarding.set(to: 1)
  }

  private static func write(_ bytes: [UInt8], to path: String, in directory: String) throws {
    guard (try? SmallFile.read(path)) != bytes else { return }
    do { try Directories.create(directory) } catch {
      throw SystemFailure("create --cni-conf-dir \(directory)")
    }
    try SmallFile.replace(path, with: bytes)
  }
}
