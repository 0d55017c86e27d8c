/// What an emptyDir volume holds.
package struct VolumeUsage: Sendable, Equatable {
  package var name: String
  package var usedBytes: Int64
  package var usedInodes: Int64
  /// A volume in memory counts against the pod's memory, not its ephemeral storage.
  package var isInMemory: Bool
}
