internal import InMemoryCluster
internal import KubeObject
internal import KubeTypes

/// One write to the store, and who made it.
struct Write {
  enum Author: Equatable {
    case user
    case node(String)
    case scheduler
    /// By its service account.
    case controller(String)
  }

  let change: ObjectWrite
  let author: Author
  /// Of the request, such as `eviction`.
  let subresource: String
  /// The old and new state, if the object is a pod.
  let pod: (old: PodFacts?, new: PodFacts?)

  /// Whether the write asks for the object's deletion, which may or may not remove it at once.
  var beginsDeletion: Bool {
    guard let old = change.old, !old.hasValue(at: "metadata", "deletionTimestamp") else { return false }
    return change.new?.hasValue(at: "metadata", "deletionTimestamp") ?? true
  }

  var createdPod: PodFacts? { pod.old == nil ? pod.new : nil }

  func isBy(_ serviceAccount: String) -> Bool { author == .controller(serviceAccount) }
}

/// All objects as they are, and as they recently were.
///
/// A controller decides on a cache, so it cannot be blamed for acting on a state that has just passed. Checks that
/// allow for this accept any state of the last `window`, and no older one.
final class History {
  /// More than the faults can add up to on the longest path: a watch, a status write and a second watch.
  static let window = Duration.seconds(15)

  private struct Version {
    var time: Duration
    /// Nil once it is removed.
    var object: JSONValue?
  }

  private unowned let world: World
  /// By UID. The first version is the last one that is older than the window, if there is one.
  private var versions: [String: [Version]] = [:]
  /// Those that exist, in the order of their creation.
  private(set) var pods: [PodFacts] = []
  /// Recent changes of pods.
  private var podWrites: [(time: Duration, write: Write)] = []

  init(_ world: World) { self.world = world }

  private var horizon: Duration { world.activeTime - Self.window }

  func add(_ write: Write) {
    guard let uid = (write.change.new ?? write.change.old)?.uid else { return }
    let (now, horizon) = (world.activeTime, horizon)
    versions[uid] =
      Self.trimmed(versions[uid] ?? [], to: horizon) + [Version(time: now, object: write.change.new)]
    guard write.pod.old != nil || write.pod.new != nil else { return }
    let index = pods.firstIndex { $0.uid == uid }
    pods.replaceSubrange(
      index.map { $0..<$0 + 1 } ?? pods.count..<pods.count, with: write.pod.new.map { [$0] } ?? [])
    podWrites.removeFirst(podWrites.firstIndex { $0.time >= horizon } ?? podWrites.count)
    podWrites.append((now, write))
  }

  func current(_ uid: String) -> JSONValue? { versions[uid]?.last?.object }

  /// Returns each state that an object had within the window, oldest first.
  func recent<Object: ObjectView>(_ type: Object.Type, _ uid: String) -> [Object] {
    Self.trimmed(versions[uid] ?? [], to: horizon).compactMap { $0.object.map { Object($0) } }
  }

  var recentPodWrites: [Write] {
    let horizon = horizon
    return podWrites.filter { $0.time >= horizon }.map(\.write)
  }

  private static func trimmed(_ versions: [Version], to horizon: Duration) -> [Version] {
    Array(versions[(versions.lastIndex { $0.time < horizon } ?? 0)...])
  }
}
