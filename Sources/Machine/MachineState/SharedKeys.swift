internal import Bytes
internal import Host
package import KubeObject
internal import MasterJoin

/// The secret files that all masters of a cluster have in common. With them a master issues its own certificates.
///
/// Invariant: `files` has only the paths of `required` and `optional`, and an arbiter's key. So keys from another machine or from a backup
/// can be written without looking at their names.
package struct SharedKeys: Sendable, Equatable {
  /// Relative to `MachineLayout.stateDirectory`.
  package static let required = SharedFiles.requiredKeys
  package static let optional = SharedFiles.optionalKeys
  /// The key in the store through which the masters share their CAs.
  package static let caRecordKey = "/tern/cluster/cas"
  package static let generationFile = SharedFiles.caGeneration
  /// Where `write` puts another master's `generationFile`. It tells the age of the CAs, but not that this master has
  /// applied that record.
  package static let inheritedGenerationFile = "certs/ca.inherited-generation"

  package private(set) var files: [String: [UInt8]] = [:]

  /// The content of `MachineLayout.encryptionFile`.
  package var encryption: [UInt8]? {
    get { files["encryption.yaml"] }
    set { files["encryption.yaml"] = newValue }
  }

  package init(reading layout: MachineLayout) throws {
    for path in Self.required { files[path] = try SmallFile.read(layout.stateDirectory + "/" + path) }
    for path in Self.optional {
      files[path] = try SmallFile.readIfPresent(layout.stateDirectory + "/" + path)
    }
  }

  /// Paths that this release does not know are left out.
  package init(json: JSONValue, forArbiter: Bool = false) throws {
    var (required, optional) = (Self.required, Self.optional)
    if forArbiter {
      required = required.filter(SharedFiles.belongsToStore) + [SharedFiles.arbiterKey]
      optional = optional.filter(SharedFiles.belongsToStore)
    }
    for path in required + optional {
      files[path] = json[path]?.string.flatMap { Base64.decode($0.utf8) }
      guard files[path] != nil || (json[path] == nil && !required.contains(path)) else {
        throw CommandFailure("\(path) is missing from the cluster's keys, or is not in base64")
      }
    }
  }

  package var json: JSONValue {
    var json: JSONValue = [:]
    for (path, bytes) in files.sorted(by: { $0.key < $1.key }) { json[path] = .string(Base64.encode(bytes)) }
    return json
  }

  /// Replaces the files that differ. Call it within `ServiceUser.accessingFiles`.
  package func write(to layout: MachineLayout) throws {
    for directory in [layout.storeCertificates, layout.credentials] {
      try DurableFile.createDirectory(directory)
    }
    for (path, bytes) in files.sorted(by: { $0.key < $1.key }) {
      let file =
        layout.stateDirectory + "/" + (path == Self.generationFile ? Self.inheritedGenerationFile : path)
      guard try SmallFile.readIfPresent(file) != bytes else { continue }
      try SmallFile.replace(file, with: bytes, mode: 0o600)
    }
  }
}
