/// What one unary call wants besides its client's options.
package struct CallOptions: Sendable {
  /// Whether a write fails with an unknown outcome when it makes no progress at an avoided member. That is for a
  /// caller who can find the outcome out elsewhere. Other writes wait until their connection is cut.
  package var isImpatient: Bool
  /// Is asked before each try, so that nothing is sent for a caller who has gone.
  package var isWanted: (@Sendable () -> Bool)?

  package init(isImpatient: Bool = false, isWanted: (@Sendable () -> Bool)? = nil) {
    self.isImpatient = isImpatient
    self.isWanted = isWanted
  }
}
