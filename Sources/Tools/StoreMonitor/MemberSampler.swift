import Bytes
import EtcdAPI
import EtcdClient
import HTTP2
import Host
import MemberHealth
import NIOCore
import Sockets
import StoreAdministration
import SwiftProtobuf

/// Asks one endpoint for its samples, one at a time, over a connection that it keeps.
actor MemberSampler {
  /// The first call waits for the login, whose bcrypt hash takes long on a busy member.
  private static let loginSeconds: Int64 = 5
  private static let maxClientURLs = 16

  private let access: StoreAccess
  /// A paused member accepts connections and never responds.
  private let timeoutSeconds: Int64
  private var client: EtcdClient?
  private var awaitsLogin: Bool

  init(_ access: StoreAccess, timeoutSeconds: Int64) {
    self.access = access
    self.timeoutSeconds = timeoutSeconds
    awaitsLogin = access.credentials != nil
  }

  /// Asks without the password, if the next sample would log in, so that another cluster need not get it. Returns
  /// nil if no login is due, or if the member tells its cluster only to users.
  func clusterIDBeforeLogin() async throws(CallFailure) -> UInt64? {
    guard client == nil, access.credentials != nil else { return nil }
    var anonymous = access
    anonymous.credentials = nil
    let probe = MemberSampler(anonymous, timeoutSeconds: timeoutSeconds)
    do throws(CallFailure) {
      let id = try await probe.clusterID()
      await probe.close()
      return id
    } catch {
      await probe.close()
      guard Self.asksForLogin(error) else { throw error }
      return nil
    }
  }

  func sample(listsMembers: Bool) async throws(CallFailure) -> MemberSample {
    let seconds = exchange(&awaitsLogin, with: false) ? Self.loginSeconds : timeoutSeconds
    let status = try await self.status(seconds: seconds)
    let client = try await connectedClient()
    let time = Int64(millisecondsOf: Clocks.realtimeNanoseconds())
    var sample = MemberSample(status, diagnostics: await diagnostics(client), at: time)
    if listsMembers,
      let response = try? await client.read(RPC.Cluster.memberList, timeoutSeconds: timeoutSeconds),
      let list = try? ProtobufBytes.decode(Etcdserverpb_MemberListResponse.self, response)
    {
      sample.members = list.members.prefix(StoreModel.maxMembers).map { member in
        ListedMember(
          id: member.id, name: String(member.name.prefix(128)),
          clientURLs: Array(member.clientUrls.prefix(Self.maxClientURLs)))
      }
    }
    return sample
  }

  func close() async {
    await exchange(&client, with: nil)?.shutdown()
  }

  /// With authentication, `Status` needs a user and `AuthStatus` does not. The latter needs a leader, as a login does.
  private func clusterID() async throws(CallFailure) -> UInt64 {
    do throws(CallFailure) {
      return try await status(seconds: Self.loginSeconds).header.clusterID
    } catch {
      guard Self.asksForLogin(error) else { throw error }
    }
    let client = try await connectedClient()
    let response = try await client.read(RPC.Auth.authStatus, timeoutSeconds: Self.loginSeconds)
    return try ProtobufBytes.decode(Etcdserverpb_AuthStatusResponse.self, response).header.clusterID
  }

  /// A server that fails in another way may be no store at all. The last case is a certificate of an unknown user.
  private static func asksForLogin(_ failure: CallFailure) -> Bool {
    let code = failure.status.code
    return code == .invalidArgument || code == .unauthenticated || code == .permissionDenied
      || failure.status.message.hasSuffix("user name not found")
  }

  private func status(seconds: Int64) async throws(CallFailure) -> Etcdserverpb_StatusResponse {
    let client = try await connectedClient()
    do throws(CallFailure) {
      let response = try await client.read(RPC.Maintenance.status, timeoutSeconds: seconds)
      return try ProtobufBytes.decode(Etcdserverpb_StatusResponse.self, response)
    } catch {
      // A client backs off from a dead endpoint, which would hide the reason and delay the news of a restart.
      if error.status.code == .unavailable { await close() }
      throw error
    }
  }

  private func connectedClient() async throws(CallFailure) -> EtcdClient {
    if let client { return client }
    var options = access.options
    options.strategy = .pinned
    options.retries.maxTries = 1
    options.connectTimeout = max(options.connectTimeout, .seconds(timeoutSeconds))
    do {
      let made = try await EtcdClient.make(endpoints: access.endpoints, options: options)
      client = made
      return made
    } catch {
      throw CallFailure(GRPCStatus(.cancelled, "\(error)"), isSurelyUndone: true)
    }
  }

  private func diagnostics(_ client: EtcdClient) async -> Result<MemberDiagnostics, Problem> {
    do {
      return .success(try await client.diagnostics(timeoutSeconds: timeoutSeconds))
    } catch let failure as CallFailure {
      switch failure.status.code {
      case .unimplemented: return .failure(Problem(text: "etcd, or an older Tern"))
      case .permissionDenied: return .failure(Problem(text: "they need a user with the root role"))
      default: return .failure(Self.problem(failure))
      }
    } catch {
      return .failure(Problem(text: "cannot read the response: \(error)"))
    }
  }

  static func problem(_ failure: CallFailure) -> Problem {
    let status = failure.status
    // The socket layer's text is long, and this is the usual case of a dead member.
    if status.connectionFailure == .refused { return Problem(text: "connection refused") }
    if status.message == "etcdserver: user name is empty" {
      return Problem(text: "authentication is enabled; pass --user or a client certificate", lacksUser: true)
    }
    return Problem(text: status.message.isEmpty ? "\(status.code)" : String(status.message.prefix(300)))
  }
}

extension MemberSample {
  /// Takes the Raft state from the diagnostics if there are any, so that it fits their match indexes.
  fileprivate init(
    _ status: Etcdserverpb_StatusResponse, diagnostics: Result<MemberDiagnostics, Problem>, at time: Int64
  ) {
    self.init(
      time: time, clusterID: status.header.clusterID, id: status.header.memberID,
      role: status.isLearner ? .learner : status.leads ? .leader : .follower,
      readiness: status.readiness, knowsLeader: status.leader != 0,
      term: status.raftTerm, commitIndex: status.raftIndex, appliedIndex: status.raftAppliedIndex,
      revision: UInt64(clamping: status.header.revision), databaseBytes: UInt64(clamping: status.dbSize),
      version: String(status.version.prefix(64)),
      alarms: ReportedAlarm.all(in: status.errors), diagnostics: diagnostics)
    guard let report else { return }
    readiness = report.readiness ?? readiness
    (term, commitIndex, appliedIndex) = (report.term, report.commitIndex, report.appliedIndex)
    role =
      switch report.role {
      case .follower: .follower
      case .candidate: .candidate
      case .leader: .leader
      case .learner: .learner
      }
  }
}
