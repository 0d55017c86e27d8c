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
  /// Asks all masters of `settings` at once, and searches the link if one is missing. Without `checksQuorum` it asks for
  /// no more than `membership` needs. Throws if this master's client certificate cannot be read.
  package static func take(
    _ machine: Machine, settings: ClusterSettings, checksQuorum: Bool = true, timeout: Duration = .seconds(3)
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
    if survey.membership == .member, !survey.missing.isEmpty {
      survey.rehearsals = Rehearsals.read(machine.layout)
      let search = MasterSearch(machine: machine, hints: [], timeout: timeout)
      for probe in try await search.strangers(besides: known) { survey.add(stranger: probe) }
    }
    return survey
  }

  static func probe(
    _ store: StoreAccess, timeout: TimeAmount, listsMembers: @Sendable (ClusterSettings) -> Bool
  ) async -> MemberProbe.State {
    let result = await ClusterSurvey.withClient(store, timeout) {
      client throws(CallFailure) -> MemberProbe.State in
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
    }
    switch result {
    case .success(let state): return state
    case .failure(let failure):
      if failure.status.connectionFailure == .refused { return .stopped }
      let isSilent = [.unavailable, .deadlineExceeded, .cancelled].contains(failure.status.code)
      return isSilent ? .silent : .refusing("\(failure)")
    }
  }
}
