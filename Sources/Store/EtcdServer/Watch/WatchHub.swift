import Keyspace
import Member
import MemberHealth
import NIOCore

/// The watch shards: one for each event loop, fed by the member for its whole life.
final class WatchHub: Sendable {
  private let context: ServiceContext
  /// A loop's state exists once its feed has started.
  private let boxes: [ObjectIdentifier: NIOLoopBoundBox<WatchLoop?>]
  private let loops: [any EventLoop]

  init(_ context: ServiceContext, loops: any EventLoopGroup) {
    self.context = context
    self.loops = Array(loops.makeIterator())
    var boxes: [ObjectIdentifier: NIOLoopBoundBox<WatchLoop?>] = [:]
    for loop in self.loops {
      boxes[ObjectIdentifier(loop)] = NIOLoopBoundBox.makeEmptyBox(valueType: WatchLoop.self, eventLoop: loop)
    }
    self.boxes = boxes
  }

  /// To be called on `loop`; nil before the feed has started, or for a loop that isn't served.
  func watches(on loop: any EventLoop) -> WatchLoop? {
    boxes[ObjectIdentifier(loop)]?.value
  }

  /// Asks each loop for its slowest watchers, and returns the slowest of all on `caller`.
  func slowestWatchers(on caller: any EventLoop) -> EventLoopFuture<[MemberDiagnostics.Watcher]> {
    let parts = loops.map { loop in loop.submit { self.watches(on: loop)?.slowestWatchers ?? [] } }
    return EventLoopFuture.whenAllSucceed(parts, on: caller).map { parts in
      let watchers = parts.joined().sorted { $0.revisionsBehind > $1.revisionsBehind }
      return Array(watchers.prefix(MemberDiagnostics.maxRows))
    }
  }

  func countSlowWatchers() -> [EventLoopFuture<Void>] {
    loops.map { loop in loop.submit { self.watches(on: loop)?.countSlowWatchers() } }
  }

  func start() -> EventLoopFuture<Void> {
    guard let first = loops.first else { preconditionFailure("the server has no event loops") }
    let starts = loops.map { start($0) }
    return EventLoopFuture.andAllSucceed(starts, on: first)
  }

  private func start(_ loop: any EventLoop) -> EventLoopFuture<Void> {
    guard let box = boxes[ObjectIdentifier(loop)] else {
      preconditionFailure("no watch state for this event loop")
    }
    let context = context
    return loop.flatSubmit {
      // Changes that come before the feed's start is known wait here.
      let early = NIOLoopBoundBox<[AppliedChanges]>([], eventLoop: loop)
      let started = context.member.followChanges(on: loop) { changes in
        if let watches = box.value {
          watches.publish(changes)
        } else {
          early.value.append(changes)
        }
      }
      return started.hop(to: loop).map { revision in
        let watches = WatchLoop(context, loop: loop, revision: revision)
        box.value = watches
        for changes in early.value { watches.publish(changes) }
        early.value = []
        watches.startTimers()
      }
    }
  }
}
