/// What an emptyDir volume on the disk holds.
package struct VolumeUsage: Sendable, Equatable {
  package var name: String
  package var usedBytes: Int64
  package var usedInodes: Int64
}
