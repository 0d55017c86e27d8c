package import Bytes
internal import StoreAuthorization

/// What a leader must know of an encoded command before it appends it. No key or value is read for that, so the cost
/// does not depend on what clients write.
package struct CommandHeader: Equatable, Sendable {
  /// Whether the command may enter the log only at level `.v2`, because the previous release cannot decode it. The
  /// command that raises the level is exempt.
  package private(set) var needsLevel2 = false
  package private(set) var revokedLease: LeaseID?
  /// The level that the command sets.
  package private(set) var newLevel: FeatureLevel?

  /// Bytes that do not decode give an empty header. The applier reports them.
  package init(_ bytes: [UInt8], from start: Int = 0) { self.init(shared: SharedBytes(bytes), from: start) }

  package init(shared bytes: SharedBytes, from start: Int = 0) {
    var reader = ByteReader(bytes, from: start)
    try? read(&reader)
  }

  private mutating func read(_ reader: inout ByteReader) throws(ByteReaderError) {
    let outer = try reader.commandKind()
    var kind = outer
    if kind == .asUser {
      _ = try Caller(from: &reader)
      kind = try reader.commandKind()
    }
    if kind == .leaseRevoke { revokedLease = try reader.fixed(LeaseID.self) }
    if kind == .setLevel { newLevel = FeatureLevel(rawValue: try reader.fixed()) }
    needsLevel2 = outer.format > 1 && !(outer == .setLevel && newLevel == .latest)
  }
}
