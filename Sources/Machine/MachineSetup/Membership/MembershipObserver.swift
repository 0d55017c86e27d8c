internal import Configuration
internal import EtcdAPI
internal import EtcdClient
internal import Host
internal import KubeObject
internal import MachineState
internal import MemberTable
internal import Monitoring
internal import NIOCore
internal import SwiftProtobuf

/// Reads the store's members, and keeps track of since when each has been down.
struct MembershipObserver: Sendable {
  private let machine: Machine
  private var firstSeen: [UInt64: ContinuousClock.Instant] = [:]
  private var downSince: [UInt64: ContinuousClock.Instant] = [:]
  private(set) var settings: ClusterSettings
  /// The masters to send requests to: those that were up at the last observation, or else all.
  private(set) var reachable: [ClusterSettings.Master]

  init(_ machine: Machine) throws {
    self.machine = machine
    settings = try ClusterSettings.load(machine.layout)
    reachable = settings.masters
  }

  /// Throws unless the store has a quorum.
  mutating func observe() async throws -> MembershipView {
    let (servers, wasDown) = (reachable, downSince)
    // Nobody knows who was up during a failed observation.
    (reachable, downSince) = (settings.masters, [:])
    let (stored, listed) = try await machine.withStore(on: servers) { store in
      let stored = try await SettingsStore(store).read()
      let list: Etcdserverpb_MemberListResponse = try await store.unary(
        RPC.Cluster.memberList, Etcdserverpb_MemberListRequest.with { $0.linearizable = true }, kind: .read)
      return (stored, list.members)
    }
    settings = stored ?? settings
    var members = listed.map {
      let host = $0.peerUrls.first.flatMap { MemberURL($0) }?.address.host
      return MembershipView.Member(
        id: $0.id, name: $0.name, address: host.flatMap { IPAddress($0) }, isLearner: $0.isLearner)
    }
    let reports = await reports(of: members)
    let alive = reports.flatMap { [$0.id] + $0.connected }
    // Silence may be this machine's fault, so only a quorum of the voters can say that a member is down.
    let voters = members.filter { !$0.isLearner }
    guard
      members.allSatisfy({ alive.contains(where: $0.has) })
        || voters.count(where: { reports.map(\.id).contains(where: $0.has) }) > voters.count / 2
    else { throw CommandFailure("too few masters respond to this machine") }
    let now = ContinuousClock.now
    for (index, member) in members.enumerated() {
      firstSeen[member.id] = firstSeen[member.id] ?? now
      if !alive.contains(where: member.has) { downSince[member.id] = wasDown[member.id] ?? now }
      members[index].knownFor = now - firstSeen[member.id, default: now]
      members[index].downFor = downSince[member.id].map { now - $0 }
    }
    let up = settings.masters.filter { master in members.contains { $0.name == master.name && $0.isUp } }
    reachable = up.isEmpty ? settings.masters : up
    return MembershipView(members: members, masters: settings.masters, drained: Set(settings.drains.keys))
  }

  /// A member that this machine cannot reach is alive all the same if another member is connected to it.
  private struct Report {
    var id: UInt64
    var connected: [UInt64]
  }

  private func reports(of members: [MembershipView.Member]) async -> [Report] {
    await withTaskGroup(of: Report?.self) { [machine, settings] group in
      for member in members {
        let known = settings.masters.first { $0.name == member.name }
        guard let address = member.address ?? known?.address else { continue }
        let master = ClusterSettings.Master(name: member.name, address: address)
        group.addTask { try? await Self.report(of: master, to: machine) }
      }
      return await group.reduce(into: []) { if let report = $1 { $0.append(report) } }
    }
  }

  private static func report(of master: ClusterSettings.Master, to machine: Machine) async throws -> Report? {
    let access = try machine.store(on: [master])
    var options = access.options
    (options.retries.maxTries, options.timeout, options.connectTimeout) = (1, .seconds(4), .seconds(4))
    let client = try await EtcdClient.make(endpoints: access.endpoints, options: options)
    var report: Report?
    if let status = try? await client.status(), let peers = try? await diagnostics(client).peers {
      report = Report(id: status.header.memberID, connected: peers.filter(\.isConnected).map(\.id))
    }
    await client.shutdown()
    return report
  }

  private static func diagnostics(_ client: EtcdClient) async throws -> MemberDiagnostics {
    let response = try await client.onLoop { loop in
      let promise = loop.eventLoop.makePromise(of: ByteBuffer.self)
      loop.call(RPC(path: MemberDiagnostics.path, kind: .unary), ByteBuffer(), kind: .read) {
        promise.completeWith($0.mapError { $0 as any Error })
      }
      return promise.futureResult
    }.get()
    return try MemberDiagnostics(decoding: Array(response.readableBytesView))
  }
}
