/// What the cluster keeps of an add-on, so that it needs no master's folder.
package struct AddonRecord: Sendable, Equatable, Codable {
  private enum CodingKeys: String, CodingKey {
    case version, name, digest, sources, retired, appliedDigest, problems
  }

  static let currentVersion = 1

  var version = currentVersion
  /// The file's path within the folder.
  package var name: String
  /// Of the manifest in force. Empty once the add-on is removed.
  var digest = ""
  /// By master, the digest of its file as it has last reported it.
  package var sources: [String: String] = [:]
  /// The objects of earlier manifests that are still to be pruned.
  var retired: [ObjectReference] = []
  /// The manifest that `problems` are about.
  var appliedDigest = ""
  package var problems: [AddonProblem] = []

  var packed: [UInt8] = []
  /// What `packed` holds.
  var entries: [Manifest.Entry] = []
  /// Empty until it is stored.
  var resourceVersion = ""

  var references: [ObjectReference] { entries.map(\.reference) }

  /// The masters whose file is the one in force.
  package var masters: [String] { sources.filter { $0.value == digest }.keys.sorted() }

  package var state: String {
    digest.isEmpty
      ? "removing" : appliedDigest != digest ? "pending" : problems.isEmpty ? "applied" : "failing"
  }

  /// Nil removes the add-on.
  mutating func replace(with manifest: Manifest?) {
    var seen = Set(manifest?.references ?? [])
    retired = (retired + references).filter { seen.insert($0).inserted }
    if manifest?.digest != digest { problems = [] }
    (digest, packed) = (manifest?.digest ?? "", manifest?.packed ?? [])
    entries = manifest?.entries ?? []
    if manifest == nil { sources = [:] }
  }
}
