/// Which failures of a request may pass.
enum S3Status {
  /// Those of an outage or an overload. A 500 may also come from a full disk.
  static let transient = [408, 429, 502, 503, 504]

  /// `status` is nil after a transport error. That may be the fault of one object, or, if the server was never reached,
  /// of the flags.
  static func isOutage(_ status: Int?, isListing: Bool, wasReached: Bool) -> Bool {
    guard let status else { return isListing && wasReached }
    return status == 500 || transient.contains(status)
  }
}
