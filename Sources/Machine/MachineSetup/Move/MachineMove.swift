internal import EtcdClient
internal import Glibc
internal import Host
internal import KubeClient
package import KubeObject
internal import KubeSchema
internal import KubeTypes
package import Logging
internal import MachineIdentity
internal import MachineMembership
internal import MachineService
package import MachineState
internal import Synchronization
internal import Timing

/// `tern move`: makes a machine follow a change of its own address, of the masters' addresses, or of both.
///
/// It changes only the machine's own files, and so needs no quorum. The service does the rest: it issues certificates,
/// its member tells the others where it is, and it corrects the settings once the store serves. When all masters have
/// moved, each finds those that have run the command before it, and they learn of it when it connects.
package struct MachineMove: Sendable {
  /// What `tern move` has done.
  package struct Report: Encodable, Sendable {
    var name: String
    var address: String
    var previousAddress: String
    /// False while the store has no quorum, because other masters have yet to move.
    var isComplete = true
    var notes: [String] = []

    package var text: String {
      let place = address == previousAddress ? "is at" : "has moved from \(previousAddress) to"
      return (["\(name) \(place) \(address)."] + notes).joined(separator: "\n\n")
    }
  }

  private static let interval = Duration.milliseconds(500)
  private static let timeout = Duration.seconds(180)

  /// Empty to find them.
  package var addresses: [IPAddress] = []
  /// Where masters may be now, apart from this machine's link.
  package var masters: [IPAddress] = []
  /// On a master, the API's new floating address.
  package var apiAddress: IPAddress?
  private let layout: MachineLayout
  private let logger: Logger

  package init(layout: MachineLayout = MachineLayout(), logger: Logger) {
    self.layout = layout
    self.logger = logger
  }

  /// It can be run again, and changes nothing on a machine that is in order.
  package func run() async throws -> Report {
    guard geteuid() == 0 else { throw CommandFailure("this command needs root. Use sudo.", status: .usage) }
    let lock = try MachineSetup.lock(layout)
    defer { withExtendedLifetime(lock) {} }
    let before = try Machine.load(layout: layout, logger: logger)
    guard access(layout.setupFile, F_OK) != 0 else {
      throw CommandFailure(
        "`tern init` or `tern join` was interrupted on this machine. Give it its address back, and run that again."
      )
    }
    let machine = Machine(layout: layout, configuration: try await chooseAddresses(before), logger: logger)
    var report = Report(
      name: machine.configuration.name, address: machine.configuration.address.text,
      previousAddress: before.configuration.address.text)
    let hasMoved = machine.configuration != before.configuration
    if hasMoved {
      StandardError.print(
        "Moving to \(machine.configuration.addresses.map(\.text).joined(separator: " and "))")
    }
    if machine.hasMember {
      try await moveMaster(machine, hasMoved: hasMoved, &report)
    } else {
      try await moveNode(machine, hasMoved: hasMoved)
    }
    // Its owner has said that it is the original.
    if hasMoved { try machine.recordHardware(replacing: true) }
    if report.isComplete { try await awaitNode(machine) }
    return report
  }

  private func chooseAddresses(_ machine: Machine) async throws -> MachineConfiguration {
    let present = machine.configuration
    let settings = machine.hasMember ? try ClusterSettings.load(layout) : nil
    let known = try settings?.apiServers ?? machine.kubeconfig().servers
    let local = OwnerFiles.localAddresses()
    let routed = (masters.map(\.text) + known.map(\.host)).map(MachineIdentity.address(toward:))
    let choice = MoveChoice(
      given: addresses, local: local.filter(\.isGlobalUnicast),
      routed: (routed + [MachineIdentity.defaultAddress]).compactMap(\.self))
    let moved = try choice.applied(to: present, settings: settings, counterpart: MachineIdentity.counterpart)
    if await machine.isClone() {
      throw CommandFailure(
        "\(present.name) was found running at \(present.address.text), so this machine is a copy of it. Nothing was changed. "
          + "See `tern doctor`.")
    }
    return moved
  }

  /// The old service must not write its files over the new ones.
  private func restart(_ machine: Machine, changing files: () throws -> Void) async throws {
    StandardError.print("Restarting \(MachineLayout.unit)")
    try await Retry.systemd { try await MachineUnit.stop() }
    let result = Result {
      try files()
      try OwnerFiles.writeAddresses(of: machine.configuration, layout)
    }
    try await Retry.systemd { try await MachineUnit.start() }
    try result.get()
  }

  // MARK: - A node

  private func moveNode(_ machine: Machine, hasMoved: Bool) async throws {
    var config = try machine.kubeconfig()
    var found: [ServerAddress] = []
    if await MasterSearch(machine: machine, hints: masters).responding(config.servers).isEmpty {
      StandardError.print("Looking for the masters")
      found = try await findServers(for: machine, known: config.servers)
      guard !found.isEmpty else {
        if hasMoved { try await restart(machine) {} }
        throw CommandFailure(
          "no master responds at \(config.servers.map(\.host).joined(separator: ", ")), or on this machine's link. Start "
            + "them, or run `tern move` on them first. Then run it here again, with --masters if they are on another link."
        )
      }
    }
    // Known masters that were only slow are no reason for a restart.
    found.removeAll(where: config.servers.contains)
    guard hasMoved || !found.isEmpty else { return try await Retry.systemd { try await MachineUnit.start() } }
    // The service takes the others out once the masters have published their list.
    config.servers = found + config.servers
    try await restart(machine) {
      try SmallFile.replace(layout.nodeKubeconfig, with: config.fileContents(user: "node"), mode: 0o600)
    }
  }

  /// A trial restore has the cluster's certificates too. So servers that are neither known nor given count only if
  /// none was given, and if they all publish the same list of servers.
  private func findServers(for machine: Machine, known: [ServerAddress]) async throws -> [ServerAddress] {
    // A shorter round could find a fast trial restore, and miss the real masters.
    var search = MasterSearch(machine: machine, hints: masters, timeout: MasterSearch.longestTimeout)
    var doubt: String?
    repeat {
      try await Task.sleep(for: Self.interval)
      let found = try await search.apiServers(known: known)
      let trusted = found.filter { known.contains($0) || masters.map(\.text).contains($0.host) }
      guard trusted.isEmpty else { return trusted }
      let strangers = masters.isEmpty ? found : []
      doubt = strangers.count > 1 ? await Self.agreement(of: strangers, machine).doubt : nil
      if !strangers.isEmpty, doubt == nil { return strangers }
    } while search.continues(hasFoundEnough: false)
    guard let doubt else { return [] }
    throw CommandFailure("\(doubt). Nothing was changed. Name the right masters with --masters.")
  }

  private static func agreement(of servers: [ServerAddress], _ machine: Machine) async -> ServerAgreement {
    await withTaskGroup(of: (ServerAddress, [ServerAddress]?).self) { group in
      for server in servers {
        group.addTask { (server, try? await machine.publishedServers(asking: server)) }
      }
      var result = ServerAgreement(servers: servers)
      for await (server, list) in group { result.lists[server] = list }
      return result
    }
  }

  // MARK: - A master

  private func moveMaster(_ machine: Machine, hasMoved: Bool, _ report: inout Report) async throws {
    let (user, own) = (try ServiceUser.find(), machine.asMaster)
    if hasMoved {
      try await restart(machine) {}
    } else {
      try await Retry.systemd { try await MachineUnit.start() }
    }
    StandardError.print("Waiting for the store")
    let start = ContinuousClock.now
    var told = Set<ClusterSettings.Master>()
    var search = MasterSearch(machine: machine, hints: masters)
    // The reads run beside the search. Without a quorum they hang, and with a slow one they must not be cut short.
    let latest = Mutex<ClusterSettings?>(nil)
    async let _: Void = Self.keepReadingSettings(of: machine) { read in latest.withLock { $0 = read } }
    while true {
      try await Task.sleep(for: Self.interval)
      let stored = latest.withLock { $0 }
      if let stored, stored.masters.contains(own) {
        report.notes += Self.notes(
          on: try await changeAPIAddress(machine) ?? stored, machine, hasMoved: hasMoved)
        return
      }
      let copy = try user.accessingFiles { try ClusterSettings.load(layout) }
      let others = copy.masters.filter { $0.name != own.name }
      let responding = try await search.masters(of: copy)
      let found = responding.map(\.master).filter { others.map(\.name).contains($0.name) }
      let isServing = latest.withLock { $0 != nil }
      if !isServing, !Set(found).subtracting(others).isSubset(of: told) {
        told.formUnion(found)
        for master in found { StandardError.print("  Found \(master.name) at \(master.address.text)") }
        try await restart(machine) {
          try user.accessingFiles {
            let settings = try found.reduce(ClusterSettings.load(layout)) { $0.moving($1) }
            try SmallFile.replace(layout.settingsFile, with: settings.encoded(), mode: 0o600)
          }
        }
      }
      let running = Set(found.map(\.name) + [own.name])
      // A member that has lost its data does not vote.
      let empty = responding.filter(\.isEmpty).map(\.master.name).filter { name in
        !responding.contains { $0.master.name == name && $0.content != nil }
      }
      let hasMajority = isServing || running.subtracting(empty).count >= copy.quorum
      guard search.continues(hasFoundEnough: hasMajority) else {
        let silent = others.map(\.name).filter { !running.contains($0) }
        report.isComplete = false
        report.notes.append(Self.missingQuorum(silent: silent, empty: empty, own: own))
        if apiAddress != nil {
          report.notes.append("--address needs the quorum, so give it to the last master.")
        }
        return
      }
      guard .now - start < Self.timeout else {
        throw CommandFailure(
          "this master's member does not serve. See `journalctl -u tern` and `tern doctor`.")
      }
    }
  }

  private static func missingQuorum(silent: [String], empty: [String], own: ClusterSettings.Master) -> String
  {
    var text = "The store has no quorum yet."
    if !silent.isEmpty {
      text +=
        " Start \(silent.joined(separator: ", ")), or run `tern move` there. A master on another link needs "
        + "`--masters \(own.address.text)`."
    }
    if !empty.isEmpty {
      text += " The data is missing on \(empty.joined(separator: ", ")); see `tern doctor`."
    }
    return text
  }

  /// Reports the result of each read from the machine's own member, until the task is cancelled.
  private static func keepReadingSettings(of machine: Machine, report: @Sendable (ClusterSettings?) -> Void)
    async
  {
    repeat {
      report(try? await machine.withStore(on: [machine.asMaster]) { try await SettingsStore($0).read() })
    } while (try? await Task.sleep(for: Self.interval)) != nil
  }

  private func changeAPIAddress(_ machine: Machine) async throws -> ClusterSettings? {
    guard let apiAddress else { return nil }
    var request = SettingsRequest()
    request.endpoint = .floating(apiAddress)
    return try await SettingsChange(request, on: machine).run()
  }

  private static func notes(on settings: ClusterSettings, _ machine: Machine, hasMoved: Bool) -> [String] {
    if let floating = settings.floatingAddress, let link = machine.network, !link.contains(floating) {
      return [
        "The API's address \(floating.text) is not in \(link.text). Choose another with `tern settings --address`."
      ]
    }
    guard hasMoved, settings.floatingAddress == nil else { return [] }
    return settings.externalEndpoint.map { ["Give the load balancer \($0) this master's new address."] }
      ?? [
        "Copies of its kubeconfig need the new address. Run `tern move` on each node that knows no other master."
      ]
  }

  // MARK: - Both

  private func awaitNode(_ machine: Machine) async throws {
    StandardError.print("Waiting for the node to be ready")
    let configuration = machine.configuration
    let path = RequestText.path(.nodes, namespace: "", name: configuration.name)
    // A drained master runs no API server.
    let isDrained = (try? ClusterSettings.load(machine.layout))?.drains[configuration.name] != nil
    let servers = machine.isMaster && !isDrained ? [machine.asMaster] : nil
    try await Retry.run("the node", timeout: Self.timeout) {
      let object = try await machine.withAPI(on: servers) {
        if machine.isMaster { _ = try await $0.raw("GET", "/readyz") }
        return try await $0.raw("GET", path).json()
      }
      let node = Node(object)
      let reported = node.status.addresses.compactMap { IPAddress($0.address) }
      if let missing = configuration.addresses.first(where: { !reported.contains($0) }) {
        throw CommandFailure("its Node does not have \(missing.text), which may still be another Node's")
      }
      let ready = node.readyCondition
      guard ready?.status == .true else { throw CommandFailure(ready?.message ?? "it has no status yet") }
    }
  }
}
