/// A problem that one member has raised. It restricts writes on all members until it is deactivated.
package struct Alarm: Hashable, Sendable {
  /// The raw values are those of etcd's `AlarmType`.
  package enum Kind: UInt8, Sendable {
    case noSpace = 1
    case corrupt = 2
  }

  package enum Action: UInt8, Sendable {
    case activate = 1
    case deactivate = 2
  }

  /// Clients may name any member ID, so the number of active alarms needs a limit.
  package static let maxCount = 1024

  package var member: UInt64
  package var kind: Kind
  /// Whether the member has been taken out of service. Such an alarm restricts nothing, because one corrupt
  /// member must not stop a healthy majority.
  package var isFenced: Bool

  package init(member: UInt64, kind: Kind, isFenced: Bool = false) {
    self.member = member
    self.kind = kind
    self.isFenced = isFenced
  }

  func precedes(_ other: Alarm) -> Bool {
    (kind.rawValue, member) < (other.kind.rawValue, other.member)
  }
}
