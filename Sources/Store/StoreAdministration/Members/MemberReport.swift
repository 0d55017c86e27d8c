import EtcdAPI
import Reporting

/// The result of a `tern member` subcommand, as `--output json` writes it. Fields are only ever added.
package struct MemberReport: Encodable, Sendable {
  struct Member: Encodable, Sendable {
    /// Hexadecimal, as etcdctl shows it.
    var id: String
    /// Empty until the member has started.
    var name: String
    var peerURLs: [String]
    var clientURLs: [String]
    var isLearner: Bool

    init(_ member: Etcdserverpb_Member) {
      id = String(member.id, radix: 16)
      name = member.name
      peerURLs = member.peerUrls
      clientURLs = member.clientUrls
      isLearner = member.isLearner
    }

    var label: String { name.isEmpty ? id : "\(name) (\(id))" }
  }

  var schema = 1
  var clusterID: String
  /// The members after the change.
  var members: [Member]
  /// The member that was changed. Absent from a list.
  var member: Member?
  /// The value of `--initial-cluster` for a member that was added.
  var initialCluster: String?
  /// What was done, and what to do next. Absent from a list.
  var message: String?

  init(_ header: Etcdserverpb_ResponseHeader, _ members: [Etcdserverpb_Member]) {
    clusterID = String(header.clusterID, radix: 16)
    self.members = members.map(Member.init)
  }

  package var text: String {
    if let message { return message }
    var table = NarrowTable(["NAME", "ID", "ROLE", "PEER URLS", "CLIENT URLS"].map { ($0, .left) })
    for member in members {
      let isStarted = !member.name.isEmpty
      table.add([
        isStarted ? member.name : "-", member.id, member.isLearner ? "learner" : "voter",
        member.peerURLs.joined(separator: ","),
        isStarted ? member.clientURLs.joined(separator: ",") : "unstarted",
      ])
    }
    return table.text()
  }
}
