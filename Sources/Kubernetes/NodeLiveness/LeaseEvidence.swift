internal import HostNetworking

/// What the Lease says of a node that misses pings.
enum LeaseEvidence: Sendable {
  /// It has not been watched for long enough, as by a process that has just started.
  case unknown
  case renewed
  case silent

  /// The verdict on a node. Silence in one channel may only avoid it.
  ///
  /// | Pings     | Lease   | Verdict |
  /// |-----------|---------|---------|
  /// | Respond   | Any     | None, so the node gets upstream's times |
  /// | `avoided` | Any     | `avoided` |
  /// | `lost`    | Renewed | `avoided` |
  /// | `lost`    | Unknown | `avoided`, unless another instance has already labeled it `lost` |
  /// | `lost`    | Silent  | `lost` |
  func verdict(pings: NodeSilence?, label: NodeSilence?) -> NodeSilence? {
    guard pings == .lost else { return pings }
    return switch self {
    case .renewed: .avoided
    case .unknown: label ?? .avoided
    case .silent: .lost
    }
  }
}
