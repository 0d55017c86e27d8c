internal import Bytes
package import KubeClient
package import KubeObject

/// Decides how a store is kept in sync with the objects of a server, as client-go's reflector does: what is
/// asked for, and what of the responses goes into the store. It opens nothing itself: its owner does what
/// `Step.next` says, and tells here what came of it. Time comes in from outside.
///
/// Promises, as long as the servers keep theirs:
/// - the store goes through states that the server had, in their order, without one of an object being lost
///   for good;
/// - a change is told once, also when the connection broke and another server goes on.
package struct ReflectorState: Sendable {
  /// For the store.
  package enum Change: Sendable, Equatable {
    /// All objects, at that moment.
    case replace([JSONValue])
    case put(JSONValue)
    case remove(JSONValue)
  }

  package enum Activity: Sendable, Equatable {
    case list(ListOptions)
    case watch(ListOptions)
    /// Read the next event of the watch.
    case read
    /// Let go of the watch, and wait.
    case pause(Duration)
  }

  package struct Step: Sendable, Equatable {
    package var change: Change?
    package var next: Activity
  }

  private enum Phase: Sendable {
    /// The objects that are there come as events, until a bookmark.
    case streaming
    /// They come in pages.
    case listing(ListOptions)
    case watching
  }

  private enum Plan: Sendable {
    case beginAnew
    case watchOn
  }

  private let selection: ListOptions
  private let pageSize: Int
  private var phase = Phase.streaming
  private var afterPause = Plan.beginAnew
  /// Up to which the store is synced; empty before the first objects. A list or watch elsewhere is never
  /// older.
  package private(set) var resourceVersion = ""
  /// The servers no longer have that version, or not yet: the newest is asked for.
  private var isVersionLost = false
  private var gathered: [ObjectKey: JSONValue] = [:]
  private var pages: [JSONValue] = []
  private var backoff: Backoff
  private var random: SplitMix64
  private var openedAt: ContinuousClock.Instant?
  private var hasRead = false

  /// `selection` gives the selectors, and whether only metadata is wanted.
  package init(_ selection: ListOptions = ListOptions(), pageSize: Int = 500, seed: UInt64) {
    self.selection = selection
    self.pageSize = pageSize
    backoff = Backoff(seed: seed)
    random = SplitMix64(seed: ~seed)
  }

  /// Of the first request, and of each that starts from nothing.
  package mutating func begin() -> Step {
    phase = .streaming
    gathered = [:]
    pages = []
    var options = watchOptions()
    options.resourceVersion = isVersionLost ? "" : resourceVersion
    options.resourceVersionMatch = "NotOlderThan"
    options.sendsInitialEvents = true
    return Step(next: .watch(options))
  }

  /// The watch's answer began.
  package mutating func opened(_ now: ContinuousClock.Instant) -> Step {
    openedAt = now
    hasRead = false
    return Step(next: .read)
  }

  package mutating func received(_ event: WatchEvent) -> Step {
    hasRead = true
    let version = event.object.resourceVersion
    guard case .streaming = phase else { return Step(change: follow(event, version), next: .read) }
    switch event.kind {
    case .added, .modified: gathered[event.object.key] = event.object
    case .deleted: gathered[event.object.key] = nil
    case .bookmark:
      guard event.endsInitialEvents else { break }
      let objects = Array(gathered.values)
      gathered = [:]
      return synced(with: objects, version, next: .read)
    }
    return Step(next: .read)
  }

  private mutating func follow(_ event: WatchEvent, _ version: String) -> Change? {
    // Versions are numbers that grow (KEP-5504): one that was passed already is told a second time.
    if let new = UInt64(version), let known = UInt64(resourceVersion), new < known { return nil }
    resourceVersion = version
    switch event.kind {
    case .added, .modified: return .put(event.object)
    case .deleted: return .remove(event.object)
    case .bookmark: return nil
    }
  }

  package mutating func listed(_ page: ObjectList) -> Step {
    guard case .listing(var options) = phase else { return begin() }
    if pages.isEmpty { pages = page.items } else { pages += page.items }
    guard page.continuation.isEmpty else {
      options.continuation = page.continuation
      // The pages after the first are of its moment.
      options.resourceVersion = nil
      options.resourceVersionMatch = nil
      phase = .listing(options)
      return Step(next: .list(options))
    }
    let objects = pages
    pages = []
    return synced(with: objects, page.resourceVersion, next: nil)
  }

  private mutating func synced(with objects: [JSONValue], _ version: String, next: Activity?) -> Step {
    phase = .watching
    isVersionLost = false
    resourceVersion = version
    return Step(change: .replace(objects), next: next ?? watchOn())
  }

  /// What was asked for last ended: with an error, or as the server wished.
  package mutating func ended(_ error: APIStatus?, _ now: ContinuousClock.Instant) -> Step {
    defer { openedAt = nil }
    let isBarren = openedAt.map { now - $0 < .seconds(1) && !hasRead } ?? true
    switch phase {
    case .streaming:
      gathered = [:]
      // Where it ends before the objects do, perhaps such a watch isn't known.
      guard let error else { return beginList() }
      if error.isExpired || error.isVersionTooLarge { return loseVersion(now) }
      return Self.isPassing(error) ? pause(.beginAnew, now) : beginList()
    case .listing(let options):
      guard let error else { return pause(.beginAnew, now) }
      pages = []
      if error.isExpired, !options.continuation.isEmpty { return beginList(isPaged: false) }
      if error.isExpired || error.isVersionTooLarge { return loseVersion(now) }
      return pause(.beginAnew, now)
    case .watching:
      guard let error else { return isBarren ? pause(.watchOn, now) : Step(next: watchOn()) }
      if error.isExpired || !Self.isPassing(error) { return pause(.beginAnew, now) }
      // A connection that broke after it had served is taken up by another server at once.
      return isBarren || !error.isUnreachable ? pause(.watchOn, now) : Step(next: watchOn())
    }
  }

  package mutating func paused() -> Step {
    switch afterPause {
    case .beginAnew: begin()
    case .watchOn: Step(next: watchOn())
    }
  }

  private mutating func pause(_ plan: Plan, _ now: ContinuousClock.Instant) -> Step {
    afterPause = plan
    return Step(next: .pause(backoff.next(now)))
  }

  private mutating func loseVersion(_ now: ContinuousClock.Instant) -> Step {
    // The first time at once; when the newest can't be had either, there is more amiss.
    guard !isVersionLost else { return pause(.beginAnew, now) }
    isVersionLost = true
    return begin()
  }

  private mutating func beginList(isPaged: Bool = true) -> Step {
    var options = selection
    options.resourceVersion = isVersionLost ? "" : resourceVersion.isEmpty ? "0" : resourceVersion
    if !isVersionLost { options.resourceVersionMatch = "NotOlderThan" }
    options.limit = isPaged ? pageSize : 0
    pages = []
    phase = .listing(options)
    return Step(next: .list(options))
  }

  private mutating func watchOn() -> Activity {
    phase = .watching
    var options = watchOptions()
    options.resourceVersion = resourceVersion
    return .watch(options)
  }

  /// Each watch ends after 5 to 10 minutes, so that clients spread over servers that come new.
  private mutating func watchOptions() -> ListOptions {
    var options = selection
    options.allowsBookmarks = true
    options.timeoutSeconds = Int.random(in: 300...600, using: &random)
    return options
  }

  /// The same may go well a little later.
  private static func isPassing(_ error: APIStatus) -> Bool {
    error.isUnreachable || [429, 503, 504].contains(error.code)
  }
}
