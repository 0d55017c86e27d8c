/// The `[defragmentation]` section: when a member defragments its keyspace without being asked.
package struct DefragmentationConfiguration: Hashable, Sendable {
  package var isEnabled = true
  /// At least so much of the file must be free, and at least half of it,
  package var minFreeBytes = 64 << 20
  /// for this long. Space that is reused between two compactions is not worth returning.
  package var delay = Duration.seconds(900)

  package init() {}
}
