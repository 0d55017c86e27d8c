internal import Host
internal import KubeObject

/// The claims whose data is gone. Backups have claims but not their data, so a restore can bring back such claims.
struct VolumeFacts: Sendable {
  /// A bound volume that is a path on one node.
  struct LocalVolume: Sendable {
    var claim: String
    var path: String
    var hostname: String

    init?(_ volume: JSONValue) {
      let terms = volume.array(at: "spec", "nodeAffinity", "required", "nodeSelectorTerms")
      let hostnames = terms.flatMap { $0.array(at: "matchExpressions") }
        .filter { $0.string(at: "key") == hostnameLabel && $0["operator"] == "In" }.flatMap {
          $0.strings(at: "values")
        }
      guard let path = volume.optionalString(at: "spec", "local", "path"), terms.count == 1,
        hostnames.count == 1,
        volume.string(at: "status", "phase") == "Bound"
      else { return nil }
      let claim = volume.value(at: "spec", "claimRef")
      self.claim = "\(claim.string(at: "namespace"))/\(claim.string(at: "name"))"
      (self.path, hostname) = (path, hostnames[0])
    }
  }

  static let hostnameLabel = "kubernetes.io/hostname"
  /// A kubelet repeats the event of a lasting failure within this time.
  private static let eventSeconds: Int64 = 600

  var now: Timestamp
  var volumes: [LocalVolume] = []
  /// The Nodes' names, by their `hostnameLabel`.
  var nodes: [String: String] = [:]
  /// The claims whose paths this machine should have, and lacks.
  var missingHere: Set<String> = []
  /// The FailedMount events, which are all that is known of the other machines' disks.
  var events: [JSONValue] = []

  var findings: [Finding] {
    let recent = events.filter {
      Timestamp(rfc3339: $0.string(at: "lastTimestamp")).map { now.seconds - $0.seconds < Self.eventSeconds }
        ?? false
    }
    let anew = "To start without the data, delete the claim and its pods, and create them again."
    let findings = volumes.compactMap { volume -> Finding? in
      let (claim, path) = (volume.claim.escapingControlCharacters, volume.path.escapingControlCharacters)
      guard let node = nodes[volume.hostname] else {
        return Finding(
          .warning, "volumes",
          "the data of the claim \(claim) is on \(volume.hostname.escapingControlCharacters), which is not in the cluster",
          remedy: "Join a machine with that name, and with the data in \(path). \(anew)")
      }
      let isReported = recent.contains {
        $0.string(at: "source", "host") == node
          && $0.string(at: "message").contains("\"\(volume.path)\" does not exist")
      }
      guard isReported || missingHere.contains(volume.claim) else { return nil }
      return Finding(
        missingHere.contains(volume.claim) ? .error : .warning, "volumes",
        "the data of the claim \(claim) is gone: \(node) has no \(path)",
        remedy: "Tern's backups lack the contents of volumes, so put it back from your own. \(anew)")
    }
    return volumes.isEmpty ? [] : findings.orPassed("volumes", "no local volume is known to be missing")
  }
}
