import Raft
import RaftSearch

extension Raft {
  /// Makes one turn, and describes its outputs and what it has changed. "4@2" is index 4 in term 2.
  mutating func reaction(to inputs: [Input], at now: MonotonicTime) -> [String] {
    let (before, timeout) = (observations(at: now), summary.electionTimeout)
    for input in inputs { step(input, at: now) }
    let outputs = takeOutputs().map(\.text)
    // Durations are left to the tests of each timer, so that a change of one does not hide others.
    return outputs + observations(at: now).filter { !before.contains($0) }
      + (timeout > 0 && summary.electionTimeout > timeout ? ["longer timeout"] : [])
  }

  private func observations(at now: MonotonicTime) -> [String] {
    let peers = progress.map { peer in
      "\(peer.id.name) \(peer.isConnected ? "" : "closed ")\(peer.mode) \(peer.match)..<\(peer.next)"
    }
    let heard = progress.filter { $0.lastHeard == now }.map { "heard \($0.id.name)" }
    return peers + heard + ["first index \(firstIndex)"]
  }
}

extension Output {
  var text: String {
    switch self {
    case .persist(let write):
      "write \(write.hardState.map { $0.text + ", " } ?? "")\(write.entries.text), commit \(write.commit)"
    case .send(let message, let peer): "to \(peer.name): \(message.content.details)"
    case .statusChanged(let status):
      "\(status.role) in \(status.term), led by \(status.leader?.name ?? "none")"
    case .proposalAccepted(_, let position): "accept as \(position.text)"
    case .proposalRefused(_, .invalid(let reason)), .membershipRefused(_, .invalid(let reason)): reason
    case .proposalRefused(_, let why), .membershipRefused(_, let why): "refuse: \(Scenario.word(for: why))"
    case .readRefused(let reads, _): "refuse reads \(reads)"
    case .installSnapshot(let snapshot): "install \(snapshot.position.text)"
    case .membershipChanged(let new):
      "voters \(new.voters), outgoing \(new.outgoing), learners \(new.learners)"
    default: "\(self)"
    }
  }
}

extension Message.Content {
  /// It leaves out the IDs of reads, which are random.
  var details: String {
    switch self {
    case .appendResponse(.rejected(_, let hint)): "\(text), try \(hint.text)"
    case .heartbeat(let heartbeat): "\(text), sent \(heartbeat.sent)"
    case .heartbeatResponse(let response): "\(text), agreed \(response.agreed)"
    case .readIndex: "readIndex"
    case .readIndexResponse(_, let index): "readIndexResponse \(index.map { "\($0)" } ?? "none")"
    default: text
    }
  }
}
