package import Bytes

/// What a member tells each peer in every round of its `ReadinessMonitor`.
package struct ProgressReport: Hashable, Sendable {
  /// Kinds 1 to 4 are hashes, lineages, delays and the offer of the control lane.
  private static let kind: UInt8 = 5

  /// The sender's round, and the last round of the receiver that it has heard of. An echo that changes proves that
  /// both directions work.
  package var round: UInt64
  package var echo: UInt64
  package var isReady: Bool
  package var appliedIndex: UInt64
  /// The rounds for which its longest recent sync has lasted.
  package var syncRounds: UInt64

  package init(round: UInt64, echo: UInt64, isReady: Bool, appliedIndex: UInt64, syncRounds: UInt64) {
    self.round = round
    self.echo = echo
    self.isReady = isReady
    self.appliedIndex = appliedIndex
    self.syncRounds = syncRounds
  }

  package var encoded: [UInt8] {
    var writer = ByteWriter()
    writer.fixed(Self.kind)
    for field in [round, echo, isReady ? 1 : 0, appliedIndex, syncRounds] { writer.varint(field) }
    return writer.bytes
  }

  /// Further bytes are ignored, so that a later release can add fields.
  package init(decoding bytes: [UInt8]) throws(ByteReaderError) {
    var reader = ByteReader(bytes)
    guard try reader.fixed(UInt8.self) == Self.kind else { throw .invalid("not a progress report") }
    round = try reader.varint()
    echo = try reader.varint()
    isReady = try reader.varint() != 0
    appliedIndex = try reader.varint()
    syncRounds = try reader.varint()
  }
}
