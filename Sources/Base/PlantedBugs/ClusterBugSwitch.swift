/// A bug that the cluster simulator can plant. One is planted at a time, and its raw value is its unique name.
///
/// The switches exist in debug builds and in builds with `-DPLANTED_BUGS`. In every other build `isPlanted` is
/// constantly false, and nothing of them is left.
public protocol ClusterBugSwitch: RawRepresentable, Sendable where RawValue == String {}

#if DEBUG || PLANTED_BUGS
  /// It is set once, before any simulation starts.
  nonisolated(unsafe) private var plantedName: String?

  extension ClusterBugSwitch {
    public static var canBePlanted: Bool { true }

    public func plant() { plantedName = rawValue }

    public var isPlanted: Bool {
      guard let name = plantedName else { return false }
      return name == rawValue
    }
  }
#else
  extension ClusterBugSwitch {
    public static var canBePlanted: Bool { false }

    public func plant() {}

    @inlinable @inline(__always)
    public var isPlanted: Bool { false }
  }
#endif
