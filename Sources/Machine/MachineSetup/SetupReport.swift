internal import HostNetworking
internal import MachineState
internal import WireGuard

/// What `tern init` or `tern join` has done.
package struct SetupReport: Encodable, Sendable {
  var name: String
  var address: String
  /// `master`, `arbiter` or `node`.
  var kind: String
  var isDryRun: Bool
  var steps: [String]
  /// All masters of the cluster. A node does not learn them.
  var masters: [String]?
  var kubeconfig: String?
  var joinNode: Invitation?
  var joinMaster: Invitation?
  var notes: [String] = []

  struct Invitation: Encodable, Sendable {
    var command: String
    /// In RFC 3339.
    var expires: String
  }

  package var text: String {
    guard !isDryRun else {
      let heading =
        "These steps would make this machine the \(kind) \(name), at \(address). Nothing was changed."
      return ([heading] + steps.map { "  " + $0 }).joined(separator: "\n")
    }
    var paragraphs = ["This machine is the \(kind) \(name), at \(address)."] + notes
    if let joinMaster {
      paragraphs.append(
        "To survive the loss of a master, run this on two more machines, before \(joinMaster.expires):")
      paragraphs.append("  " + joinMaster.command)
    }
    if let joinNode {
      paragraphs += ["Run this on each node, before \(joinNode.expires):", "  " + joinNode.command]
      paragraphs.append("Keep both secret. `tern token create`, with or without --master, prints new ones.")
    }
    return paragraphs.joined(separator: "\n\n")
  }

  static func note(on masters: [ClusterSettings.Master]) -> String {
    let names = masters.filter { !$0.isArbiter }.map(\.name).joined(separator: ", ")
    let arbiter = masters.first(where: \.isArbiter).map { ", and the arbiter is \($0.name)" } ?? ""
    let list = "The masters are \(names)\(arbiter)."
    return switch masters.count {
    case 1: "It is the only master."
    case 2:
      list + " Two masters tolerate no failure: if either stops, so does the API. Join a third"
        + (arbiter.isEmpty ? ", or an arbiter with `tern token create --arbiter`." : ".")
    case let count: list + " The cluster tolerates the failure of \((count - 1) / 2)."
    }
  }

  /// Nothing on this machine tells whether encryption was turned on after the backup.
  static func note(onRestored settings: ClusterSettings) -> String? {
    guard settings.podEncryption == .off, settings.networkMode != .external else { return nil }
    return "Pod traffic is not encrypted, even if that was turned on after the backup. "
      + "`tern settings --pod-encryption on` encrypts it."
  }
}
