internal import EtcdClient
internal import HTTP
internal import Host
internal import KubeClient
internal import KubeObject
internal import MachineMembership
internal import MachineService
package import MachineState
internal import NIOCore
internal import NIOPosix
internal import WireGuard

/// `tern settings`: carries out a `SettingsRequest`, and waits until the masters have followed.
package struct SettingsChange: Sendable {
  /// Returns why a role would refuse this command line.
  package typealias FlagCheck = @Sendable (MachineConfiguration.Role, [String]) -> String?

  /// An API server reloads its certificate within 10 s.
  private static let servingTimeout = Duration.seconds(45)
  /// A master tries for 90 s, and may need as long to go back.
  private static let turnTimeout = Duration.seconds(200)

  /// Whether to switch to an endpoint that does not respond to this master, and to go on without a machine.
  package var isForced = false
  private let request: SettingsRequest
  let machine: Machine
  private let check: FlagCheck

  package init(_ request: SettingsRequest, on machine: Machine, check: @escaping FlagCheck = { _, _ in nil })
  {
    (self.request, self.machine, self.check) = (request, machine, check)
  }

  /// Returns the settings afterwards. It can be run again after an interruption.
  package func run() async throws -> ClusterSettings {
    try await machine.withStore { store in
      let hasFlags = !(request.addedFlags + request.removedFlags).isEmpty || request.evictionDelay != nil
      guard hasFlags || request.endpoint != nil || request.podEncryption == .on else {
        let settings = try await begin(store)
        // The way back to a working network must not wait for a lock.
        return request.podEncryption == nil ? settings : try await changeEncryption(to: .off, store)
      }
      // An upgrade or a removal must not take down a second master meanwhile.
      return try await MaintenanceLock.holding(
        as: "`tern settings` on \(machine.configuration.name)", in: store
      ) { _ in
        var settings = try await begin(store)
        if request.endpoint != nil { settings = try await changeEndpoint(from: settings, store) }
        if let state = request.podEncryption { settings = try await changeEncryption(to: state, store) }
        return hasFlags ? try await changeFlags(store) : settings
      }
    }
  }

  @discardableResult
  func update(_ store: EtcdClient, _ change: (inout ClusterSettings) throws -> Void) async throws
    -> ClusterSettings
  {
    try await SettingsStore(store).update { present in
      guard var settings = present else {
        throw CommandFailure("the store has no settings yet. Run `tern init` or `tern adopt` again.")
      }
      try change(&settings)
      return settings
    }
  }

  /// Checks all of the request, and makes the changes that take one step.
  private func begin(_ store: EtcdClient) async throws -> ClusterSettings {
    let settings = try await update(store) { settings in
      settings = try request.begun(on: settings, link: machine.network)
      let flags = try request.flags(after: settings.flags)
      for role in flags.roles(differingFrom: settings.flags) {
        let generated = GeneratedConfiguration.flags(
          of: role, machine.configuration, settings: settings, layout: machine.layout)
        if let problem = check(role, generated + flags[role]) {
          throw CommandFailure(
            "\(role.rawValue) would refuse its flags: \(problem)\nNothing was changed.", status: .usage)
        }
      }
    }
    try await awaitCertificates(with: request.apiNames ?? [], settings)
    return settings
  }

  // MARK: - The API's address and names

  private func changeEndpoint(from before: ClusterSettings, _ store: EtcdClient) async throws
    -> ClusterSettings
  {
    let prepared = try await update(store) { $0 = request.prepared($0, link: machine.network) }
    if let endpoint = request.switched(prepared).endpoint {
      do {
        try await awaitCertificates(with: [endpoint.host], prepared)
        if !isForced { try await awaitResponse(of: endpoint) }
      } catch {
        try await update(store) {
          ($0.floatingAddress, $0.changingAddresses) = (before.floatingAddress, before.changingAddresses)
          $0.apiNames = before.apiNames
        }
        throw CommandFailure("\(error)\nThe API's address stays as it was.")
      }
    }
    let settings = try await update(store) { $0 = request.switched($0) }
    // The next command on this master may be kubectl or `tern token create`.
    let server = settings.endpoint ?? machine.asMaster.apiServer
    try await Retry.run("this master's service", timeout: Self.servingTimeout) {
      guard try KubeConfig.load(path: machine.layout.adminKubeconfig).servers.first == server else {
        throw CommandFailure("\(machine.layout.adminKubeconfig) does not name \(server)")
      }
    }
    for old in settings.servedAddresses where old != settings.floatingAddress {
      StandardError.print(
        "The masters serve \(old.text) too. When no kubeconfig names it, run `tern settings --drop-old-address`."
      )
    }
    return settings
  }

  /// A master that is down issues its certificate when it returns.
  private func awaitCertificates(with hosts: [String], _ settings: ClusterSettings) async throws {
    guard !hosts.isEmpty else { return }
    StandardError.print("Waiting for the API servers' certificates")
    for master in settings.controlPlane {
      guard await responds(master) else {
        StandardError.print(
          "  warning: \(master.name) does not respond, so its certificate is unchecked. It follows when it returns."
        )
        continue
      }
      for host in hosts {
        let name = host.hasPrefix("*.") ? "any" + host.dropFirst() : host
        do {
          try await machine.awaitAPI(
            at: master.apiServer, as: name, path: "/version", upTo: Self.servingTimeout)
        } catch {
          throw CommandFailure(
            "the certificate of \(master.name) does not have \(host): \(error.explanation). See `journalctl -u tern` there."
          )
        }
      }
    }
  }

  /// A server whose port accepts connections is slow rather than down, and is waited for.
  private func responds(_ master: ClusterSettings.Master) async -> Bool {
    let server = master.apiServer
    if (try? await machine.awaitAPI(at: server, path: "/version", upTo: .zero)) != nil { return true }
    let web = WebClient(group: MultiThreadedEventLoopGroup.singleton, options: WebClient.Options())
    defer { web.close() }
    do {
      try await web.checkConnection(
        for: WebClientRequest(
          host: server.host, port: server.port, secure: false, path: "/", timeout: .seconds(5)))
      StandardError.print("  \(master.name) is slow. Still waiting")
      try await machine.awaitAPI(at: server, path: "/version", upTo: Self.servingTimeout)
      return true
    } catch {
      return false
    }
  }

  private func awaitResponse(of endpoint: ServerAddress) async throws {
    StandardError.print("Waiting for the API at \(endpoint)")
    do { try await machine.awaitAPI(at: endpoint) } catch {
      let advice =
        if case .external = request.endpoint {
          "It must forward to the masters' port \(MachineLayout.apiServerPort). If only masters cannot reach it, add --force."
        } else {
          "`journalctl -u tern` says whether another machine has the address."
        }
      throw CommandFailure("\(endpoint) does not serve the API: \(error.explanation). \(advice)")
    }
  }

  // MARK: - Shared flags

  private func changeFlags(_ store: EtcdClient) async throws -> ClusterSettings {
    // An earlier command may have been interrupted.
    let present = try await awaitRollout(store)
    let wanted = try request.flags(after: present.flags)
    guard wanted != present.flags else { return try await update(store) { $0.beginRollout(of: wanted) } }
    let view = try await MembershipView.observe(from: machine, settings: present)
    for master in present.masters where !isForced {
      guard let problem = view.problem(of: master.name) else { continue }
      throw CommandFailure(
        "the flags stay as they are, because \(master.name) does not work: \(problem). Cure that first or, if the "
          + "present flags are the cause, add --force.")
    }
    try await update(store) { $0.beginRollout(of: wanted) }
    let settings = try await awaitRollout(store)
    guard settings.flags != wanted else { return settings }
    try await update(store) { $0.beginRollout(of: $0.flags) }
    throw CommandFailure(
      "the new flags have failed \(settings.rollout?.failure ?? "")\nAll masters have their earlier flags again. "
        + "`journalctl -u tern` on that master has the server's message.")
  }

  /// The masters pass the turn on by themselves. This only shows it, and gives up on one that does not respond.
  private func awaitRollout(_ store: EtcdClient) async throws -> ClusterSettings {
    var (shown, since) = ("", ContinuousClock.now)
    while true {
      let settings = try await Retry.run("the store", timeout: Self.turnTimeout) {
        try await update(store) { $0.advanceRollout() }
      }
      guard let (master, state) = settings.rollout?.turn else { return settings }
      let line = state == .trying ? "Applying the flags on \(master)" : "Going back on \(master)"
      if line != shown {
        StandardError.print(line)
        (shown, since) = (line, .now)
      }
      if .now - since > Self.turnTimeout {
        let failure =
          "on \(master), whose service has not responded. It may be down, or run an earlier release"
        try await update(store) { $0.endTurn(of: master, in: state, failure: failure) }
      }
      try await Task.sleep(for: .milliseconds(300))
    }
  }
}
