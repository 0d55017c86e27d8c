extension UpgradeAnnotations {
  /// Names a start, a report request or a ticket, so that no later one is mistaken for it.
  package static func newID() -> String { String(UInt64.random(in: 0...UInt64.max), radix: 16) }
}
