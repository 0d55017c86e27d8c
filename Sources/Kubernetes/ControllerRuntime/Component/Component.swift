package import KubeObject
package import MetricTypes

/// A control plane process without its I/O: the controller manager, the scheduler or simulated nodes.
///
/// A host delivers the inputs one at a time and carries out the outputs. It delivers the inputs that it already
/// has before a timer that is due, so a component batches its work by returning a deadline in the past.
package protocol Component: Sendable {
  mutating func handle(_ input: ComponentInput, at time: ComponentTime) -> [ComponentOutput]

  /// The uptime at which the component wants `.timer`. The host reads it after each batch of inputs.
  var deadline: Duration? { get }

  /// What `/readyz` waits for, such as `pods are not synced`. Empty if the component is ready.
  var unreadyReasons: [String] { get }

  /// Adds the component's metrics to `/metrics`. The host adds those of the process, the client and the election.
  func writeMetrics(into text: inout MetricText, at time: ComponentTime)
}

extension Component {
  package var unreadyReasons: [String] { [] }
  package func writeMetrics(into text: inout MetricText, at time: ComponentTime) {}
}

package struct ComponentTime: Sendable {
  /// The wall clock, for timestamps in objects. It may jump.
  package var now: Timestamp
  /// The monotonic clock, for deadlines.
  package var uptime: Duration

  package init(now: Timestamp, uptime: Duration) {
    self.now = now
    self.uptime = uptime
  }
}

package enum ComponentInput: Sendable {
  /// The first input. A standby subscribes here too, so that its caches are warm.
  case started
  case watch(SubscriptionID, WatchUpdate)
  /// Each request gets exactly one response, also after the leadership is lost.
  case response(RequestID, APIResponse)
  case timer
  /// Without leader election this directly follows `.started`. The caches may still lack the last writes of
  /// the former leader: see `ComponentOutput.synchronize`.
  case becameLeader
  case lostLeadership
}

package enum ComponentOutput: Sendable {
  case subscribe(SubscriptionID, Subscription)
  /// No update of the subscription is delivered after this.
  case unsubscribe(SubscriptionID)
  /// Asks for a barrier. Each is answered by one `WatchUpdate.synchronized`, in order, once every change that
  /// was committed before this output has been delivered. It can cost a relist.
  case synchronize(SubscriptionID)
  /// Requests in flight are not ordered. `serviceAccount` is one of kube-system, or nil for the identity of the
  /// process.
  case send(RequestID, APIRequest, serviceAccount: String? = nil)
  /// Events are aggregated, and dropped if they can't be written soon.
  case event(RecordedEvent)
  case log(LogLevel, String)
}

/// Chosen by the component, and unique among its requests in flight.
package struct RequestID: Hashable, Comparable, Sendable {
  package var rawValue: Int

  package init(_ rawValue: Int) { self.rawValue = rawValue }

  package static func < (one: Self, other: Self) -> Bool { one.rawValue < other.rawValue }
}

package enum LogLevel: Sendable {
  case debug
  case info
  case warning
  case error
}
