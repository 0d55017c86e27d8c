extension Error {
  /// An `APIStatus` would describe itself with all of its fields.
  package var explanation: String { (self as? APIStatus)?.message ?? "\(self)" }
}
