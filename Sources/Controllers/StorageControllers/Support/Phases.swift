enum VolumePhase {
  static let available = "Available"
  static let bound = "Bound"
  static let released = "Released"
  static let failed = "Failed"
}

enum ClaimPhase {
  static let pending = "Pending"
  static let bound = "Bound"
  static let lost = "Lost"
}
