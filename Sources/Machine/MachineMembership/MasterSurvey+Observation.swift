internal import EtcdAPI
internal import EtcdClient
internal import FoundationEssentials
internal import Glibc
internal import HTTP2
internal import Host
internal import KubeObject
package import MachineState
internal import NIOCore
internal import Sockets
internal import StoreAdministration
internal import SwiftProtobuf

extension MasterSurvey {
  /// How long a master has to refute a recovery in its name. Taking a slow one for gone would stop the cluster.
  private static let originalTimeout = TimeAmount.seconds(60)

  /// Asks all masters of `settings` at once, and searches the link if one is missing or with `seeksRehearsals`. Without
  /// `checksQuorum` it asks for no more than `membership` needs. Throws if this master's client certificate cannot be read.
  package static func take(
    _ machine: Machine, settings: ClusterSettings, checksQuorum: Bool = true, seeksRehearsals: Bool = false,
    timeout: Duration = .seconds(3), searchTimeout: Duration = MasterSearch.longestTimeout
  ) async throws -> MasterSurvey {
    var survey = MasterSurvey(own: machine.asMaster, settings: settings, probes: [])
    survey.hasAddress = machine.hasAddress
    survey.isClone = await machine.isClone()
    survey.isJoining = access(machine.layout.setupFile, F_OK) == 0
    survey.exclusion = Exclusion.read(machine.layout)
    var masters: [ClusterSettings.Master] = []
    for master in [survey.own] + settings.masters + (survey.exclusion?.masters ?? [])
    where !masters.contains(where: { $0.address == master.address }) {
      masters.append(master)
    }
    if !checksQuorum { masters.removeFirst() }
    let (name, known) = (survey.own.name, masters.map(\.address) + [survey.own.address])
    survey.probes = try await withThrowingTaskGroup(of: MemberProbe.self) { group in
      for master in masters {
        let store = try machine.store(on: [master])
        group.addTask {
          let state = await probe(store, timeout: TimeAmount(timeout)) { stored in
            checksQuorum || !stored.masters.contains { $0.name == name }
          }
          return MemberProbe(master, state)
        }
      }
      return try await group.reduce(into: []) { $0.append($1) }.sorted { $0.master.name < $1.master.name }
    }
    guard survey.membership == .member, seeksRehearsals || !survey.missing.isEmpty else { return survey }
    survey.rehearsals = Rehearsals.read(machine.layout)
    let search = MasterSearch(machine: machine, hints: [], timeout: searchTimeout)
    var originals: [ClusterSettings.Master: MemberProbe] = [:]
    for stranger in try await search.strangers(besides: known) {
      let master = survey.original(of: stranger)
      // Its first probe may have been too short, or older than the recovery.
      if let master, originals[master] == nil {
        let store = try machine.store(on: [master])
        let state = await probe(store, timeout: originalTimeout) { _ in false }
        originals[master] = MemberProbe(master, state)
      }
      survey.add(stranger: stranger, original: master.flatMap { originals[$0] })
    }
    return survey
  }

  /// Nil unless a member with a certificate of the cluster tells its name.
  static func identify(_ address: IPAddress, from machine: Machine, timeout: Duration) async -> MemberProbe? {
    guard let store = try? machine.store(on: [.init(name: "", address: address)]) else { return nil }
    let result = await ClusterSurvey.withClient(store, TimeAmount(timeout)) {
      client throws(CallFailure) -> MemberProbe? in
      guard let name = try await client.memberName() else { return nil }
      let state = await readState(client) { _ in false }
      return MemberProbe(ClusterSettings.Master(name: name, address: address), state)
    }
    return try? result.get()
  }

  private static func probe(
    _ store: StoreAccess, timeout: TimeAmount, listsMembers: @Sendable (ClusterSettings) -> Bool
  ) async -> MemberProbe.State {
    let result = await ClusterSurvey.withClient(store, timeout) {
      client throws(CallFailure) -> MemberProbe.State in
      await readState(client, listsMembers: listsMembers)
    }
    return (try? result.get()) ?? .silent
  }

  private static func readState(_ client: EtcdClient, listsMembers: @Sendable (ClusterSettings) -> Bool) async
    -> MemberProbe.State
  {
    do throws(CallFailure) {
      let response = try await client.range(
        .with { ($0.key, $0.serializable) = (Data(SettingsStore.key.utf8), true) })
      guard let stored = response.kvs.first else { return .empty }
      guard let settings = try? ClusterSettings.parse(Array(stored.value)) else {
        return .refusing("this release cannot read its settings")
      }
      var content = MemberProbe.Content(settings: settings, revision: response.header.revision)
      if listsMembers(settings) {
        let list: Etcdserverpb_MemberListResponse? = try? await client.unary(
          RPC.Cluster.memberList, Etcdserverpb_MemberListRequest.with { $0.linearizable = true }, kind: .read)
        content.members = list?.members.map(\.name)
      }
      return .serving(content)
    } catch {
      if error.status.connectionFailure == .refused { return .stopped }
      let isSilent = [.unavailable, .deadlineExceeded, .cancelled].contains(error.status.code)
      return isSilent ? .silent : .refusing("\(error)")
    }
  }
}
