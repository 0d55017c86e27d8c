import Bytes
import Keyspace
import MemberHealth
import Raft

@testable import Member

struct Forward: Equatable {
  var term: Term
  var id: RequestID
  var command: Command
}

extension [PeerFrame] {
  var forwards: [Forward] {
    compactMap {
      guard case .forward(let term, let id, let payload) = $0 else { return nil }
      return try? Forward(term: term, id: id, command: CommandCodec.decode(payload.array))
    }
  }

  var messages: [Message.Content] {
    compactMap { if case .consensus(let bytes) = $0 { try? Message(decoding: bytes).content } else { nil } }
  }

  var readRequests: [UInt64] {
    messages.compactMap { if case .readIndex(let context) = $0 { context } else { nil } }
  }
  var heartbeats: Int { messages.count { if case .heartbeat = $0 { true } else { false } } }
  var leaseQueries: [RequestID] { compactMap { if case .leaseQuery(let id, _, _) = $0 { id } else { nil } } }
  var announcements: [Announcement] { compactMap { if case .announce(let sent) = $0 { sent } else { nil } } }
  var reports: [PeerReport] { compactMap { if case .report(let report) = $0 { report } else { nil } } }
  var lineages: [Lineage] { reports.compactMap { if case .lineage(let sent) = $0 { sent } else { nil } } }
  var delays: [DelayReport] { reports.compactMap { if case .delays(let sent) = $0 { sent } else { nil } } }
  var hashes: [HashReport] { reports.compactMap { if case .hashes(let sent) = $0 { sent } else { nil } } }
  var pings: [UInt64] { compactMap { if case .ping(let time) = $0 { time } else { nil } } }
  var hello: Hello? { if case .hello(let hello) = first { hello } else { nil } }

  var welcome: Welcome? {
    switch first {
    case .welcome(let welcome), .welcomeVersion4(let welcome): welcome
    default: nil
    }
  }
}

extension Welcome {
  /// The kind of response, with the reason of a refusal.
  var summary: String {
    switch self {
    case .accepted: "accepted"
    case .refusedIncarnation: "other directory"
    case .refusedReplaced: "replaced"
    case .refused(let reason): "refused: \(reason)"
    case .redirected(let reason, _): "redirected: \(reason)"
    }
  }
}

extension Command {
  static let noSpaceAlarm = Command.alarm(.activate, Alarm(member: 1, kind: .noSpace))

  static func put(_ key: String, bytes: Int = 1) -> Command {
    .put(PutRequest(key: Array(key.utf8), value: Array(repeating: 0, count: bytes)))
  }

  var bytes: [UInt8] { (try? CommandCodec.encode(self)) ?? [] }
  var payload: SharedBytes { SharedBytes(bytes) }
}
