internal import BackupFile
internal import KubeObject
internal import MachineState

/// What a backup holds beside the snapshot, as JSON. Readers skip the fields that they do not know.
struct BackupManifest: Equatable, Sendable {
  var time: Timestamp
  var settings: ClusterSettings
  var keys: SharedKeys
  var arguments: [MachineConfiguration.Role: [String]]

  func encoded() throws -> [UInt8] {
    var root: JSONValue = [
      "time": .string(time.text), "settings": try JSONValue.parse(settings.encoded()), "keys": keys.json,
    ]
    for (role, words) in arguments { root.set("arguments", role.rawValue, to: .strings(words)) }
    return root.encodedSorted()
  }

  static func parse(_ bytes: [UInt8]) throws(BackupProblem) -> BackupManifest {
    do {
      let limits = JSONLimits(maxBytes: BackupHeader.manifestLimits.upperBound, maxDepth: 32)
      let root = try JSONValue.parse(bytes, limits: limits)
      guard let time = Timestamp(rfc3339: root.string(at: "time")) else {
        throw BackupProblem.invalid("it does not say when it was made")
      }
      let arguments = MachineConfiguration.Role.allCases.map {
        ($0, root.strings(at: "arguments", $0.rawValue))
      }
      return BackupManifest(
        time: time, settings: try ClusterSettings.parse(root.value(at: "settings").encoded()),
        keys: try SharedKeys(json: root.value(at: "keys")),
        arguments: Dictionary(uniqueKeysWithValues: arguments.filter { !$1.isEmpty }))
    } catch {
      throw error as? BackupProblem ?? .invalid("\(error)")
    }
  }

  /// The absolute paths in the arguments, as in `--audit-policy-file=/etc/tern/audit.yaml`.
  var namedPaths: [String] {
    let values = arguments.values.joined().compactMap { $0.split(separator: "=").last }
    return Set(values.flatMap { $0.split(separator: ",") }.filter { $0.hasPrefix("/") }.map(String.init))
      .sorted()
  }
}
