internal import PlantedBugs

/// The creation and the number of the version that a put has made.
package struct VersionStamp: Sendable {
  let createRevision: Int64
  let version: Int64

  /// `live` is the key's version before the put, unless the key did not exist.
  init(after live: (createRevision: Int64, version: Int64)?, at revision: Int64) {
    createRevision = live?.createRevision ?? revision
    version = (live?.version ?? (Planted.has(.deleteKeepsVersion) && revision > 20 ? 1 : 0)) + 1
  }
}
