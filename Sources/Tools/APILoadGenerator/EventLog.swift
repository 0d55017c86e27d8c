import DequeModule
import KubeObject
import NIOCore

#if canImport(Glibc)
  import Glibc
#else
  import Musl
#endif

/// Checks that watchers which began at one resource version all receive the same lines in the same order.
///
/// The first watcher to receive a line has it parsed. For the others a comparison is enough, which keeps the load
/// generator from being the bottleneck.
struct EventLog {
  enum Line {
    /// The event of one of the load's writes, with the time of that write.
    case write(sent: Int64)
    /// Somebody else's event, as when a controller adds `kube-root-ca.crt` to the new namespace.
    case foreign
    /// Another watcher received something else at this position.
    case different
  }

  private struct Event {
    let line: [UInt8]
    /// The time that the writer put into the object.
    let sent: Int64?
    /// How many watchers have yet to receive it.
    var missing: Int
  }

  private struct Watcher {
    /// The number of its next event.
    var position = 0
    /// The start of a line whose end has not arrived.
    var partial: [UInt8] = []
  }

  private var events = Deque<Event>()
  /// The number of events that all watchers have received, and that are no longer in `events`.
  private var dropped = 0
  private var watchers: [Watcher]

  init(watchers: Int) { self.watchers = Array(repeating: Watcher(), count: watchers) }

  /// Calls `receive` for each line that `bytes` complete.
  mutating func add(_ bytes: ByteBuffer, of watcher: Int, _ receive: (Line) -> Void) {
    bytes.withUnsafeReadableBytes { bytes in
      var rest = bytes
      while let start = rest.baseAddress, let newline = memchr(start, 0x0A, rest.count) {
        let line = UnsafeRawBufferPointer(rebasing: rest[...(UnsafeRawPointer(newline) - start)])
        rest = UnsafeRawBufferPointer(rebasing: rest[line.count...])
        if watchers[watcher].partial.isEmpty {
          receive(check(line, of: watcher))
        } else {
          let whole = exchange(&watchers[watcher].partial, with: []) + line
          receive(whole.withUnsafeBytes { check($0, of: watcher) })
        }
      }
      if !rest.isEmpty { watchers[watcher].partial += rest }
    }
  }

  private mutating func check(_ line: UnsafeRawBufferPointer, of watcher: Int) -> Line {
    let index = watchers[watcher].position - dropped
    watchers[watcher].position += 1
    if index == events.count {
      let line = Array(line)
      let object = (try? JSONTape(line, limits: .stored))?.root["object"]
      let sent = object?["data"]?["at"]?.string.flatMap { Int64($0) }
      events.append(Event(line: line, sent: sent, missing: watchers.count))
    }
    events[index].missing -= 1
    let event = events[index]
    if event.missing == 0 {
      events.removeFirst()
      dropped += 1
    }
    guard event.line.count == line.count, let start = line.baseAddress,
      memcmp(event.line, start, line.count) == 0
    else { return .different }
    return event.sent.map(Line.write) ?? .foreign
  }
}
