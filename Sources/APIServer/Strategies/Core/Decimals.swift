/// Numbers as Go's %f prints them.
enum Decimals {
  /// Six digits after the point.
  static func six(_ value: Double) -> String {
    guard value.isFinite, value.magnitude < 1e12 else { return value.isInfinite ? "+Inf" : "\(value)" }
    let millionths = Int64((value * 1_000_000).rounded())
    let digits = "\(millionths.magnitude % 1_000_000)"
    let padded = String(repeating: "0", count: 6 - digits.count) + digits
    return "\(millionths < 0 ? "-" : "")\(millionths.magnitude / 1_000_000).\(padded)"
  }
}
