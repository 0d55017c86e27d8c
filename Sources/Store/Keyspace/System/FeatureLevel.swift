/// Which formats a cluster may write. It is raised only when every member understands the new level, so the
/// previous release can run beside this one until then.
package enum FeatureLevel: UInt8, Comparable, Sendable {
  /// Command format 1 and keyspace format 2: keys and leases only.
  case v1 = 1
  /// Command format 2 and keyspace format 3: also authentication, alarms and the member table.
  case v2 = 2

  /// The highest level that this release understands.
  package static let latest = FeatureLevel.v2

  package static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }
}
