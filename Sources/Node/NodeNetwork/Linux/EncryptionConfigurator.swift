internal import Glibc
internal import Host
internal import KubeClient
internal import KubeObject
internal import PKI
internal import Programs
internal import WireGuard

/// Keeps a node's WireGuard device, its key, and the guards against pod traffic in clear.
///
/// Invariant: the guards come before the device, and go after it. So whatever fails in between only stops traffic.
actor EncryptionConfigurator {
  struct Outcome: Sendable {
    var report = EncryptionReport()
    /// Whether something may change that causes no notice, such as a handshake or the installation of a package.
    var isPending = false
  }

  private static let ip = Program("ip")
  private static let nft = Program("nft")
  private static let maxTimeouts = 3
  private static let socket = "/var/run/wireguard/\(PodEncryption.device).sock"

  /// Nil if there are no files to keep.
  private let directory: String?
  private var loadedGuard: Ruleset?
  private var hasKey = false
  /// What the disk has.
  private(set) var saved: EncryptedTunnel?
  /// The disk has a record that cannot be read, or that could not be brought to on.
  private(set) var isCorrupt: Bool
  /// How often in a row `wg` has got no response.
  private var timeouts = 0

  init(directory: String?) {
    self.directory = directory
    let file = directory.map { $0 + "/tunnel.json" }
    let tunnel = file.flatMap { try? JSONValue.parse(SmallFile.read($0)) }.flatMap(EncryptedTunnel.init)
    saved = tunnel
    isCorrupt = tunnel == nil && file.map { access($0, F_OK) == 0 } == true
  }

  /// Returns why a pass is needed, once for each cause. It starts no process.
  func takeDisturbance() -> String? {
    if loadedGuard?.differsFromKernel == true {
      loadedGuard = nil
      return "another program has changed the table \(Ruleset.encryptionTable), so it is replaced"
    }
    guard hasKey, let directory, access(directory + "/key", F_OK) != 0 else { return nil }
    hasKey = false
    return "the node's WireGuard key was deleted, so it gets a new one"
  }

  /// `keyless` are the nodes that should be peers.
  func setUp(_ tunnel: EncryptedTunnel, keyless: [String], nodeName: String, on link: EncryptedLink) async
    -> Outcome
  {
    var failures: [any Error] = []
    if tunnel.isEnforced { failures = await setUpGuards(of: tunnel, on: link) }
    var (key, unreached, learned): (NodeKey?, [String], EncryptedTunnel) = (nil, [], tunnel)
    do {
      let own = try self.key(nodeName: nodeName)
      key = own
      let changes = try await configureDevice(for: tunnel, key: own, on: link)
      (unreached, learned) = (changes.unreached, changes.tunnel)
    } catch {
      failures.append(error)
      learned = PeerChanges(tunnel, after: saved, on: DeviceStatus(), at: .now()).tunnel
    }
    do {
      if !tunnel.isEnforced { try await removeGuards(on: link) }
      try save(learned)
    } catch { failures.append(error) }
    let report = EncryptionReport(
      tunnel.state, key: key, problem: failures.first.map { "\($0)" }, unreached: unreached + keyless)
    return Outcome(report: report, isPending: !failures.isEmpty || !unreached.isEmpty)
  }

  /// Returns the failures. One does not hold up the other guards.
  func setUpGuards(of tunnel: EncryptedTunnel, on link: EncryptedLink) async -> [any Error] {
    var failures: [any Error] = []
    do { try await close(tunnel, on: link) } catch { failures.append(error) }
    do { try await loadGuard(of: tunnel) } catch { failures.append(error) }
    do { try await guardServices(tunnel.serviceRanges, beside: tunnel.guardedRanges) } catch {
      failures.append(error)
    }
    return failures
  }

  /// Routes the pods' addresses into a blackhole, unless a better route leads to them.
  func close(_ tunnel: EncryptedTunnel, on link: EncryptedLink) async throws {
    try await NetworkConfigurator.run(link.commands(forBlackholes: tunnel.guardedRanges))
  }

  /// Only in the families of `blackholes`, so a node that has none starts no process.
  func guardServices(_ ranges: [CIDR], beside blackholes: some Sequence<CIDR>) async throws {
    for family in Set(blackholes.map(\.address.family)) {
      let options = [family == .v4 ? "-4" : "-6"]
      let commands = ServiceGuard.commands(
        for: ranges.filter { $0.address.family == family },
        listed: try await Self.ip.run(options + ServiceGuard.listing))
      try await NetworkConfigurator.run(commands, options: options)
    }
  }

  func loadGuard(of tunnel: EncryptedTunnel) async throws {
    let ruleset = Ruleset(enforcing: tunnel)
    guard ruleset != loadedGuard else { return }
    loadedGuard = nil
    try await Self.nft.run(["-f", "-"], input: Array(ruleset.script.utf8), timeout: .seconds(25))
    loadedGuard = ruleset
  }

  /// Does nothing on a node that has never encrypted. The key goes too.
  func remove(on link: EncryptedLink) async throws {
    if WireGuardTools.hasDevice {
      // wireguard-go ends with its device.
      try await Self.ip.run(["link", "delete", PodEncryption.device])
      for _ in 0..<100 where access(Self.socket, F_OK) == 0 { try await Task.sleep(for: .milliseconds(20)) }
    }
    try await removeGuards(on: link)
    // One that was killed leaves its socket.
    if saved != nil || directory == nil { unlink(Self.socket) }
    (saved, isCorrupt, hasKey) = (nil, false, false)
    guard let directory else { return }
    // The directory may have other files, such as those of the owner's own tunnels.
    let names: [String] = [directory + "/key", directory + "/tunnel.json"]
    let files = names.filter { FileStatus.kind(of: $0) != nil }
    guard let first = files.first else { return }
    for file in files { try DurableFile.remove(file) }
    try DurableFile.syncDirectory(of: first)
    rmdir(directory)
  }

  private func removeGuards(on link: EncryptedLink) async throws {
    loadedGuard = nil
    let empty = Ruleset(table: Ruleset.encryptionTable)
    if empty.kernelRuleCount ?? 0 > 0 {
      try await Self.nft.run(["-f", "-"], input: Array(empty.removal.utf8))
    }
    try await guardServices([], beside: link.blackholes.union(saved?.guardedRanges ?? []))
    try await NetworkConfigurator.run(link.commands(forBlackholes: []))
  }

  private func configureDevice(for tunnel: EncryptedTunnel, key: NodeKey, on link: EncryptedLink) async throws
    -> PeerChanges
  {
    var link = link
    if !WireGuardTools.hasDevice {
      try await Self.createDevice()
      link = EncryptedLink()
    }
    // The device binds its port only while it is up, and `wg` is to report a port that is taken.
    try await NetworkConfigurator.run(link.commands(for: tunnel))
    guard WireGuardTools.isInstalled else { throw CommandFailure(WireGuardTools.lackOfTool) }
    let status = try await readStatus()
    let changes = PeerChanges(tunnel, after: saved, on: status, at: .now())
    if !changes.removedKeys.isEmpty { try await WireGuardTools.remove(peers: changes.removedKeys) }
    var own = status.publicKey == key.publicKey ? "" : "PrivateKey = \(key.privateKey())\n"
    if status.port != PodEncryption.port { own += "ListenPort = \(PodEncryption.port)\n" }
    guard !own.isEmpty || !changes.configuration.isEmpty else { return changes }
    do { try await WireGuardTools.add(configuration: "[Interface]\n" + own + changes.configuration) } catch {
      guard error.description.contains("in use") else { throw error }
      throw CommandFailure(
        "another program has UDP port \(PodEncryption.port)\nStop it. `ss -ulpn` there shows which it is.")
    }
    return changes
  }

  /// Kills a wireguard-go that hangs. Its device goes with it, and the next pass starts another.
  private func readStatus() async throws -> DeviceStatus {
    do {
      let status = try await WireGuardTools.status()
      timeouts = 0
      return status
    } catch {
      timeouts = error.exitCode == nil ? timeouts + 1 : 0
      if timeouts >= Self.maxTimeouts {
        timeouts = 0
        for process in Self.userspaceProcesses() { kill(process, SIGKILL) }
      }
      throw error
    }
  }

  /// Those that serve our device, in this network namespace.
  private static func userspaceProcesses() -> [Int32] {
    guard let namespace = try? FileStatus("/proc/self/ns/net").inode else { return [] }
    return ((try? Directories.names(in: "/proc")) ?? []).compactMap { Int32($0) }.filter { process in
      let words = ((try? SmallFile.read("/proc/\(process)/cmdline")) ?? []).split(separator: 0)
        .map { String(decoding: $0, as: UTF8.self) }
      return words.count == 2 && words[0].hasSuffix("/wireguard-go") && words[1] == PodEncryption.device
        && (try? FileStatus("/proc/\(process)/ns/net").inode) == namespace
    }
  }

  private static func createDevice() async throws {
    guard WireGuardTools.isInstalled else { throw CommandFailure(WireGuardTools.lackOfTool) }
    if (try? await ip.run(["link", "add", PodEncryption.device, "type", "wireguard"])) != nil { return }
    guard let program = WireGuardTools.userspace.path else {
      throw CommandFailure(WireGuardTools.lackOfDevice)
    }
    // It leaves a process in the background that outlives this one, as containers do. With LOG_LEVEL, that process
    // would hold on to our pipes.
    do {
      try await Program("env").run(["-u", "LOG_LEVEL", program, PodEncryption.device], timeout: .seconds(20))
    } catch {
      // Its standard error has only a banner.
      throw CommandFailure(
        "the kernel has no WireGuard, and wireguard-go does not start\n"
          + "It needs /dev/net/tun. `wireguard-go --foreground \(PodEncryption.device)` there says what is wrong."
      )
    }
  }

  /// Makes one if the file is missing or corrupt.
  private func key(nodeName: String) throws -> NodeKey {
    guard let directory else { preconditionFailure("a node that encrypts has a directory") }
    var secret = try SmallFile.readIfPresent(directory + "/key") ?? []
    if secret.count != NodeKey.secretBytes {
      secret = SecureRandom.bytes(NodeKey.secretBytes)
      try write(secret, to: "key")
    }
    guard let key = NodeKey(secret: secret, nodeName: nodeName) else {
      throw CommandFailure("libsodium cannot make a key")
    }
    hasKey = true
    return key
  }

  func save(_ tunnel: EncryptedTunnel) throws {
    guard tunnel != saved || isCorrupt else { return }
    do { try write(tunnel.json.pretty(), to: "tunnel.json") } catch {
      // A boot must not find the record of an earlier state. An empty one counts as on, and fits on a full disk.
      if tunnel.isEnforced, saved?.isEnforced != true, let file = directory.map({ $0 + "/tunnel.json" }) {
        isCorrupt = true
        try? DurableFile.write([], to: file)
        try? DurableFile.syncDirectory(of: file)
      }
      throw error
    }
    (saved, isCorrupt) = (tunnel, false)
  }

  private func write(_ bytes: [UInt8], to name: String) throws {
    guard let directory else { preconditionFailure("a node that encrypts has a directory") }
    try DurableFile.createDirectory(directory)
    try SmallFile.replace("\(directory)/\(name)", with: bytes, mode: 0o600)
  }
}
