// The words of a trail. As in the scenarios, the members with the IDs 1, 2 and 3 are called a, b and c.

package import Raft

extension MemberID {
  init(offset: Int) { self.init(UInt64(offset + 1)) }

  var offset: Int { Int(rawValue) - 1 }
  package var name: String { String(UnicodeScalar(UInt8(ascii: "a") + UInt8(offset))) }
}

extension LogPosition {
  /// For example, "4@2" for index 4 in term 2.
  package var text: String { "\(index)@\(term)" }
}

extension [Entry] {
  package var text: String { "[\(map(\.position.text).joined(separator: " "))]" }
}

extension HardState {
  package var text: String { "term \(term) and \(votedFor.map { "a vote for \($0.name)" } ?? "no vote")" }
}

extension Message.Content {
  package var text: String {
    switch self {
    case .preVote(let request): "preVote for \(request.lastPosition.text)"
    case .vote(let request): "vote for \(request.lastPosition.text)"
    case .append(let append):
      "append \(append.entries.text) after \(append.previous.text), commit \(append.commit)"
    case .appendResponse(.rejected(let previous, _)): "rejected(previous: \(previous))"
    case .appendResponse(let response): "\(response)"
    case .committed(let position): "committed \(position.text)"
    case .heartbeat(let heartbeat): "heartbeat, commit \(heartbeat.commit)"
    case .heartbeatResponse: "heartbeatResponse"
    case .preVoteResponse, .voteResponse, .timeoutNow, .readIndex, .readIndexResponse: "\(self)"
    }
  }
}

extension Event {
  func text(at member: MemberID) -> String {
    let name = member.name
    return switch self {
    case .input(.message(let message, let sender)):
      "\(sender.name)->\(name) in term \(message.term): \(message.content.text)"
    case .input(.snapshotReceived(let snapshot, let sender, let term)):
      "\(sender.name)->\(name) in term \(term): snapshot \(snapshot.position.text)"
    case .input(.entriesLoaded(let peer, _, let entries)):
      "\(name) loads \((entries ?? []).text) for \(peer.name)"
    case .input(.transferLeadership(let target?)): "\(name) hands over to \(target.name)"
    case .input(.connectionClosed(let peer)): "\(name) suspects \(peer.name)"
    case .input(.connectionOpened(let peer)): "\(name) reaches \(peer.name)"
    case .input(let input): "\(name) gets \(input)"
    case .proposals: "\(name) proposes"
    case .read: "\(name) reads"
    case .work(let worker): "\(worker) of \(name) finishes a job"
    case .checkpoint: "\(name) checkpoints"
    case .restart(0): "\(name) crashes and restarts"
    case .restart(let records): "\(name) crashes after \(records) records of a write, and restarts"
    case .timer(let timer): "\(timer) timer of \(name) expires"
    case .endOfTurn: "\(name) ends its turn"
    }
  }
}
