internal import EtcdAPI
internal import EtcdClient
internal import FoundationEssentials
internal import HTTP2
internal import Host
internal import KubeClient
internal import KubeObject
package import MachineState
internal import MemberHealth
internal import NIOCore
internal import Sockets
internal import StoreAdministration
internal import StoreConfiguration
internal import SwiftProtobuf
internal import Timing

extension MemberProbe {
  /// How much a probe asks. Each case includes those before it.
  package enum Scope: Sendable, Comparable {
    case settings
    /// Also the members, if the settings lack the observer.
    case exclusion
    case store
    case apiServer
  }

  /// For each request.
  package static let usualTimeout = Duration.seconds(5)

  /// Throws only if this master's client certificate cannot be read.
  package static func take(
    _ master: ClusterSettings.Master, from machine: Machine, _ scope: Scope = .apiServer,
    timeout: Duration = usualTimeout, clients kept: ProbeClients? = nil
  ) async throws -> MemberProbe {
    async let problem =
      scope == .apiServer && !master.isArbiter
      ? machine.failure(ofReading: "/readyz", at: master.apiServer, timeout: timeout) : nil
    let clients = kept ?? ProbeClients()
    var probe = try await clients.run(on: master, from: machine, timeout: timeout) { client in
      async let status = scope >= .store ? readStatus(client) : nil
      var probe = MemberProbe(master, await readState(client))
      probe.status = await status
      let lacksObserver = probe.content?.settings.masters.allSatisfy { $0.name != machine.configuration.name }
      if scope >= .store ? probe.responds : scope == .exclusion && lacksObserver == true {
        await probe.readMembers(client)
      }
      return probe
    }
    if kept == nil { await clients.close() }
    probe.apiServerProblem = await problem
    return probe
  }

  /// Asks the masters at once, and then the members that those list at other addresses, such as one that is joining.
  static func takeAll(
    _ masters: [ClusterSettings.Master], from machine: Machine, _ scope: Scope, timeout: Duration,
    clients: ProbeClients? = nil
  ) async throws -> [MemberProbe] {
    func ask(_ masters: Set<ClusterSettings.Master>) async throws -> [MemberProbe] {
      try await withThrowingTaskGroup(of: MemberProbe.self) { group in
        for master in masters {
          group.addTask { try await take(master, from: machine, scope, timeout: timeout, clients: clients) }
        }
        return try await group.reduce(into: []) { $0.append($1) }.sorted { $0.master.name < $1.master.name }
      }
    }
    await clients?.close(except: masters)
    let probes = try await ask(Set(masters))
    // A list without a quorum keeps the old addresses of masters that have moved.
    let listed = probes.flatMap { probe in
      probe.members.filter { probe.hasQuorum || !($0.isLearner || masters.map(\.name).contains($0.name)) }
    }
    let others = listed.compactMap { member -> ClusterSettings.Master? in
      guard scope >= .store, let address = member.address, !masters.map(\.address).contains(address) else {
        return nil
      }
      let isArbiter = probes.contains { $0.content?.settings.arbiter?.name == member.name }
      return ClusterSettings.Master(name: member.label, address: address, isArbiter: isArbiter)
    }
    return try await probes + ask(Set(others))
  }

  static func readState(_ client: EtcdClient, isLinearizable: Bool = false) async -> State {
    do throws(CallFailure) {
      let response = try await client.range(
        .with { ($0.key, $0.serializable) = (Data(SettingsStore.key.utf8), !isLinearizable) })
      guard let stored = response.kvs.first else { return .empty }
      guard let settings = try? ClusterSettings.parse(Array(stored.value)) else {
        return .refusing("this release cannot read its settings")
      }
      return .serving(Content(settings: settings, revision: response.header.revision))
    } catch {
      if error.status.connectionFailure == .refused { return .stopped }
      let isSilent = [.unavailable, .deadlineExceeded, .cancelled].contains(error.status.code)
      return isSilent ? .silent : .refusing("\(error)")
    }
  }

  private mutating func readMembers(_ client: EtcdClient) async {
    // A member that waits for its first data would only let the read time out.
    guard !isEmpty || status?.leader != 0 else { return }
    let mayServe = readiness?.isLocalFault != true && readiness != .notAMember
    let current = MemberProbe(master, mayServe ? await Self.readState(client, isLinearizable: true) : .silent)
    if current.responds { state = current.state }
    // The read has waited for the end of an election or of a start, which the status is older than.
    if current.responds, readiness?.isReady == false { status = await Self.readStatus(client) ?? status }
    let request = Etcdserverpb_MemberListRequest.with { $0.linearizable = current.responds }
    let list: Etcdserverpb_MemberListResponse? = try? await client.unary(
      RPC.Cluster.memberList, request, kind: .read)
    hasQuorum = current.responds && list != nil
    members = (list?.members ?? []).map {
      let host = $0.peerUrls.first.flatMap { MemberURL($0) }?.address.host
      return MembershipView.Member(
        id: $0.id, name: $0.name, address: host.flatMap { IPAddress($0) }, isLearner: $0.isLearner)
    }
  }

  private static func readStatus(_ client: EtcdClient) async -> Status? {
    guard let status = try? await client.status() else { return nil }
    let diagnostics = try? await client.diagnostics()
    return Status(
      id: status.header.memberID, leader: status.leader, isLearner: status.isLearner,
      readiness: status.readiness, errors: status.errors,
      peers: diagnostics?.peers.filter(\.isConnected).map(\.id),
      unreadyPeers: diagnostics?.peers.filter(\.isUnready).map(\.id) ?? [], term: status.raftTerm,
      appliedIndex: status.raftAppliedIndex)
  }
}

extension MembershipView {
  /// Needs no quorum. `settings` say whom to ask, and are by default this master's copy.
  package static func observe(
    from machine: Machine, settings: ClusterSettings? = nil, _ scope: MemberProbe.Scope = .apiServer,
    timeout: Duration = MemberProbe.usualTimeout
  ) async throws -> MembershipView {
    let copy = try settings ?? ClusterSettings.load(machine.layout)
    let probes = try await MemberProbe.takeAll(
      copy.masters, from: machine, scope, timeout: timeout)
    return MembershipView(probes, copy: copy)
  }

  /// Asks no API server. It outlasts an election, and then throws unless the view `isConfirmed`.
  package static func confirmed(from machine: Machine) async throws -> MembershipView {
    try await retry(upTo: MemberProbe.usualTimeout * 1.5) {
      let view = try await observe(from: machine, .store)
      guard view.isConfirmed else {
        throw CommandFailure("the store has no quorum, or too few masters respond to this one")
      }
      return view
    }
  }
}
