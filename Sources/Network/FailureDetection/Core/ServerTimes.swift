/// The times by which a server's clients, its balancers, its peers and the server itself act on its health.
package enum ServerTimes {
  /// How long a server must be healthy to count as such. Servers get the store back at slightly different times.
  package static let settling = Duration.milliseconds(500)
  /// How long it must be unfit to drain. Servers that lose the store together notice that at slightly different times.
  package static let unfit = Duration.seconds(1)
  /// How long it may give no sign of life before its connections are reset. After a silence it gets as long again,
  /// because a machine that returns is unfit until TCP has repeated what was lost.
  package static let cut = Duration.seconds(2)
  /// How long a drain may stall before the cut, as when the event loops hang, or requests wait for the store.
  package static let drain = Duration.seconds(5)
  /// Servers that are unfit by turns share a cause, such as a lack of CPU, and moving their clients only adds to it.
  /// So `timeout` replaces `unfit` if another server was unfit within `memory`.
  package static let sharedCause = (memory: Duration.seconds(30), timeout: Duration.seconds(10))
}
