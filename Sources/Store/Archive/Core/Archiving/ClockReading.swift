/// Both clocks of an archiver. The wall clock only labels revisions. What is due or old goes by the monotonic one.
struct ClockReading: Sendable {
  var wall: Moment
  var uptime: Duration

  /// Returns what the wall clock shows at a later uptime, unless it is set meanwhile.
  func wall(at later: Duration) -> Moment {
    Moment(milliseconds: wall.milliseconds + Int64((later - uptime) / .milliseconds(1)))
  }
}
