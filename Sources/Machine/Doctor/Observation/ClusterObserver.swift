internal import EtcdClient
internal import Host
internal import HostNetworking
internal import KubeClient
internal import KubeObject
internal import MachineBackup
internal import MachineCertificates
internal import MachineMembership
internal import MachineState
internal import NodeSupervisor
internal import Timing

/// The observations of a machine that has joined.
struct ClusterObserver {
  private static let timeout = Duration.seconds(5)
  /// For a server that has just responded.
  static let slowTimeout = KubeClient.defaultTimeout

  let machine: Machine
  /// Nil on a node.
  let settings: ClusterSettings?

  func service() async -> ServiceFacts {
    let roles = settings.map { settings in
      machine.configuration.kind.roles.filter { $0 != .balance || settings.floatingAddress != nil }
    }
    var facts = ServiceFacts(now: .now(), isActive: try? await MachineUnit.isActive())
    for role in (roles ?? [.node]).map(\.rawValue) {
      let file = SystemObserver.text("\(machine.layout.runDirectory)/\(role).pid")
      guard let process = Int32(file.prefix { $0 != "\n" }), SystemObserver.exists("/proc/\(process)") else {
        facts.stoppedRoles.append(role)
        continue
      }
      facts.openFiles += [
        ServiceFacts.OpenFiles(
          role: role, count: SystemObserver.entries(of: "/proc/\(process)/fd").count,
          limits: SystemObserver.text("/proc/\(process)/limits"))
      ].compactMap(\.self)
    }
    facts.certificates = ((try? MachineCertificates.list(machine.layout)) ?? []).map {
      ServiceFacts.Certificate(
        file: $0.file, expires: $0.expires, renews: $0.renews, problem: $0.problem, starts: $0.starts)
    }
    return facts
  }

  func nodes() async -> NodeFacts {
    var facts = NodeFacts(ownName: machine.configuration.name)
    facts.isWatchdogEnabled = SystemObserver.exists(
      machine.layout.root + "/etc/systemd/system/multi-user.target.wants/" + MachineLayout.watchdogUnit)
    do {
      let list = try await get("/api/v1/nodes")
      facts.nodes = list.array(at: "items").compactMap(NodeFacts.Node.init)
      facts.simulatedCount = list.array(at: "items").count - facts.nodes.count
      if machine.isMaster { facts.isCloudManagerDenied = await isCloudManagerDenied() }
    } catch {
      facts.failure = error.explanation.escapingControlCharacters
    }
    return facts
  }

  private func isCloudManagerDenied() async -> Bool {
    let access: JSONValue = ["verb": "update", "resource": "services", "subresource": "status"]
    let review: JSONValue = [
      "spec": ["user": "system:cloud-controller-manager", "resourceAttributes": access]
    ]
    let response = try? await request(
      "POST", "/apis/authorization.k8s.io/v1/subjectaccessreviews", body: review.encoded())
    return response?["status"]?["allowed"] == .bool(false)
  }

  /// Only a master may read them.
  func tokens(apiFailure: String?) async -> [Finding] {
    guard machine.isMaster, apiFailure == nil else { return [] }
    var facts = TokenFacts(now: .now())
    do {
      for type in TokenFacts.secretTypes {
        let list = try await request(
          "GET", "/api/v1/namespaces/kube-system/secrets",
          query: ListOptions(fieldSelector: "type=" + type).query,
          body: [])
        facts.tokens += list.array(at: "items").compactMap(TokenFacts.Token.init(secret:))
      }
    } catch {
      return [
        .unchecked(
          "clock", cause: "cannot list the join tokens: " + error.explanation.escapingControlCharacters)
      ]
    }
    return facts.findings
  }

  /// A node has no copy of the settings, but can learn the two ranges.
  func outline() async -> ClusterOutline {
    var outline = ClusterOutline(settings)
    guard !machine.hasMember else { return outline }
    var plan = NodePlan()
    try? NodeState(directory: machine.layout.nodeDirectory).complete(&plan)
    outline.podNetwork = plan.clusterCIDR?.split(separator: ",").first.flatMap { CIDR(String($0)) }
    outline.networkMode = plan.networkMode ?? .auto
    let object = try? await get("/apis/networking.k8s.io/v1/servicecidrs/kubernetes")
    outline.serviceNetwork = object?.array(at: "spec", "cidrs").first?.string.flatMap { CIDR($0) }
    return outline
  }

  private func get(_ path: String) async throws -> JSONValue { try await request("GET", path, body: []) }

  private func request(
    _ method: String, _ path: String, query: [(name: String, value: String)] = [], body: [UInt8]
  ) async throws -> JSONValue {
    try await withTimeout(
      Self.timeout, throwing: CommandFailure("no response within \(Self.timeout.rounded)")
    ) {
      try await machine.withAPI { try await $0.raw(method, path, query: query, body: body).json() }
    }
  }

  /// Throws if the master's client certificate cannot be read.
  func store(_ settings: ClusterSettings, masters: MasterSurvey?) async throws -> StoreFacts {
    let view =
      if let masters { masters.view } else {
        try await MembershipView.observe(from: machine, settings: settings, .store)
      }
    var facts = StoreFacts(now: .now(), view: view)
    facts.snapshots = snapshots()
    facts.recovery = masters.map { RecoveryFacts(survey: $0) }
    if let masters, facts.recovery?.needsCopies == true {
      facts.recovery?.copies = await CopySurvey.take(machine, masters: masters, within: .seconds(30))
    }
    // Members that are not ready would refuse the reads, or let them time out.
    guard view.hasQuorum, view.hasReadyQuorum else { return facts }
    let deadline = ContinuousClock.now + Self.slowTimeout
    var unread: [String: String] = [:]
    func read<Value: Sendable>(_ check: String, _ body: @escaping @Sendable () async throws -> Value?) async
      -> Value?
    {
      do {
        return try await withTimeout(
          max(deadline - .now, Self.timeout), throwing: CommandFailure("the store has not responded"), body)
      } catch {
        unread[check] = error.explanation.escapingControlCharacters
        return nil
      }
    }
    // An arbiter has no key for the archive or the record of the CAs.
    guard machine.isMaster else { return facts }
    let backup: StoreFacts.Backup? = await read("backup") {
      try await machine.withStore { try await LastBackup.read(from: $0) }.map {
        StoreFacts.Backup.made($0.time)
      }
        ?? StoreFacts.Backup.never
    }
    facts.backup = backup ?? .unknown
    facts.archive = await read("archive") {
      try await machine.withStore { try await BackupSchedule.state(in: $0) }.map {
        ArchiveFacts(isScheduled: $0.isScheduled, restorable: $0.restorable, problem: $0.problem)
      }
    }
    facts.rotationCommand = await read("certificates") {
      try await MachineCertificates.unfinishedRotation(machine)
    }
    facts.unread = unread
    return facts
  }

  private func snapshots() -> StoreFacts.Snapshots? {
    ScheduledSnapshots(of: machine).map {
      StoreFacts.Snapshots(
        directory: $0.directory, interval: $0.interval,
        dates: $0.files.map { Timestamp(seconds: $0.modified) })
    }
  }
}
