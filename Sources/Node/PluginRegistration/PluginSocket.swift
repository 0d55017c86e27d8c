internal import Glibc
internal import Host
internal import Inotify
internal import NIOCore

/// A socket in the registry. One that is made again under the same name is another.
struct PluginSocket: Hashable, Sendable {
  private static let maxDepth = 4
  private static let maxEntries = 4096
  /// How often the registry is listed if one of its directories cannot be watched.
  private static let pollPeriod = TimeAmount.milliseconds(500)
  /// Lets a plugin listen on the socket that it has just made, and limits how often changes have the registry listed.
  private static let settlingTime = Duration.milliseconds(100)

  let path: String
  private let inode: UInt
  /// File systems reuse inodes at once.
  private let creation: [Int]

  /// Calls `onListing` with the sockets in and below `directory`, at once and after each change, until it is cancelled.
  /// It also lists them each `period`, since inotify does not see a new mount, or a change behind a link.
  static func follow(
    _ directory: String, atLeastEvery period: TimeAmount, on loop: any EventLoop,
    onListing: (Set<PluginSocket>) -> Void
  ) async {
    let (wakeups, wakeup) = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
    let watcher = await DirectoryWatcher.start(for: .entries, on: loop)
    var subscriptions: [DirectoryWatcher.Subscription?] = []
    var sockets: Set<PluginSocket> = []
    var iterator = wakeups.makeAsyncIterator()
    repeat {
      // The former subscriptions end only after the new ones have begun, so that no change falls between them.
      let former = exchange(&subscriptions, with: [])
      sockets = all(in: directory, known: sockets) { path in
        subscriptions.append(watcher?.subscribe(to: path) { _ in wakeup.yield() })
      }
      for case let subscription? in former { watcher?.cancel(subscription) }
      onListing(sockets)
      let timer = loop.scheduleTask(in: subscriptions.contains(nil) ? pollPeriod : period) {
        _ = wakeup.yield()
      }
      await iterator.next()
      timer.cancel()
    } while (try? await Task.sleep(for: settlingTime)) != nil
    await watcher?.stop()
  }

  /// Names that start with a dot are skipped, so that a plugin can prepare a socket and then rename it. A directory that
  /// cannot be read keeps the sockets that are `known`, so that their plugins stay registered.
  private static func all(in directory: String, known: Set<PluginSocket>, willList: (String) -> Void) -> Set<
    PluginSocket
  > {
    var sockets: Set<PluginSocket> = []
    var pending = [(path: directory, depth: 0)]
    var room = maxEntries
    while let (parent, depth) = pending.popLast() {
      willList(parent)
      // Plugins write here, so the listing needs a bound.
      guard let stream = opendir(parent) else {
        if errno != ENOENT, errno != ENOTDIR {
          sockets.formUnion(known.filter { $0.path.hasPrefix(parent + "/") })
        }
        continue
      }
      defer { closedir(stream) }
      while room > 0, let entry = readdir(stream) {
        room -= 1
        let bytes = UnsafeRawPointer(entry.pointer(to: \.d_name)!).assumingMemoryBound(to: CChar.self)
        let name = String(cString: bytes)
        let path = "\(parent)/\(name)"
        guard !name.hasPrefix("."), let status = try? FileStatus(path) else { continue }
        if status.kind == .socket {
          let creation = [status.modified.seconds, status.modified.nanoseconds]
          sockets.insert(PluginSocket(path: path, inode: status.inode, creation: creation))
        } else if status.kind == .directory, depth < maxDepth {
          pending.append((path, depth + 1))
        }
      }
    }
    return sockets
  }
}
