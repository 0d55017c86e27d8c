internal import Primitives

/// A time of day on a date, to the millisecond.
package struct Moment: Hashable, Comparable, Sendable, Encodable, CustomStringConvertible {
  /// Since 1970.
  package var milliseconds: Int64

  package init(milliseconds: Int64) { self.milliseconds = milliseconds }

  /// Takes the forms of `MomentText`. The zone is required, because a server's is often not that of the person who
  /// restores.
  package init?(_ text: String, localZones: [String: String] = [:]) {
    guard let milliseconds = MomentText.parse(text, localZones: localZones) else { return nil }
    self.milliseconds = milliseconds
  }

  package var description: String {
    RFC3339.text(seconds: milliseconds / 1000, milliseconds: Int(milliseconds % 1000))
  }

  package func encode(to encoder: any Encoder) throws { try description.encode(to: encoder) }

  package static func < (left: Moment, right: Moment) -> Bool { left.milliseconds < right.milliseconds }

  static func - (left: Moment, right: Moment) -> Duration {
    .milliseconds(left.milliseconds - right.milliseconds)
  }
}
