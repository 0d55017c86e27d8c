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

  /// The value that the owner has given a flag of the API server. The last one counts.
  func apiServerFlag(_ name: String) -> String? {
    let words = settings.flags[.apiserver] + arguments[.apiserver, default: []]
    guard let index = words.lastIndex(where: { $0 == name || $0.hasPrefix(name + "=") }) else { return nil }
    return words[index] == name
      ? words.dropFirst(index + 1).first : String(words[index].dropFirst(name.count + 1))
  }

  /// What the keys of all API objects begin with, without a slash at its end.
  var storePrefix: String {
    let prefix = apiServerFlag("--etcd-prefix") ?? "/registry"
    return prefix.hasSuffix("/") ? String(prefix.dropLast()) : prefix
  }

  /// The file that takes the place of the one in `keys`, if any.
  var ownersEncryptionFile: String? {
    apiServerFlag("--encryption-provider-config").flatMap {
      $0.isEmpty || $0 == MachineLayout().encryptionFile ? nil : $0
    }
  }

  /// The absolute paths in the arguments, as in `--audit-policy-file=/etc/tern/audit.yaml`.
  var namedPaths: [String] {
    let values = arguments.values.joined().compactMap { $0.split(separator: "=").last }
    return Set(values.flatMap { $0.split(separator: ",") }.filter { $0.hasPrefix("/") }.map(String.init))
      .sorted()
  }
}
