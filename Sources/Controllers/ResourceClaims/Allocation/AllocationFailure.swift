/// Why claims get no devices.
package enum AllocationFailure: Error, Equatable, Sendable {
  /// The node has no free devices that meet the claims.
  case noDevices
  /// Likewise, and a pool of the node could not be used because two of its devices have one name.
  case invalidPool
  /// Likewise, and a request selects a device of the node that needs partitioning or binding conditions.
  case unsupportedDevices
  /// The search has used up the node's budget, so it is unknown whether the node could meet the claims.
  case tooMuchWork
  case missingClass(String)
  /// Something that a user has to see, such as a selector that fails. No other node is to be chosen instead.
  case error(String)
}
