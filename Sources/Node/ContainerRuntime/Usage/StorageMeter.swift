internal import Dispatch
internal import Kubelet
internal import PodEnvironment
internal import Synchronization

/// Measures the files of pods. A pod can make that take minutes by creating millions of them. That must hold up
/// neither eviction nor the figures of other pods, and must not hide what the pod itself uses.
///
/// Invariant: each of a pod's walks runs at most once at a time.
actor StorageMeter {
  typealias Figures = [StoragePath: ResourceUsage.Disk]
  /// Blocks. It reports what it has found below a path so far, and returns the whole.
  typealias Walk = @Sendable (_ report: (StoragePath, ResourceUsage.Disk) -> Void) -> Figures

  private struct WalkID: Hashable {
    var pod: String
    var position: Int
  }

  /// The lock lets the thread of a walk publish figures while it runs.
  private final class Account: Sendable {
    let state = Mutex<(figures: Figures, nextWalk: ContinuousClock.Instant?)>(([:], .now))
  }

  /// Walks run one after another. One that takes longer than this goes on beside the next.
  private static let turn = Duration.milliseconds(50)

  private let timeout: Duration
  private var accounts: [WalkID: Account] = [:]
  /// Set while a round of measurements runs. It ends with the round, or after `timeout`.
  private var wait: Task<Void, Never>?

  init(timeout: Duration) { self.timeout = timeout }

  static func walk(_ paths: @escaping @Sendable () -> [StoragePath]) -> Walk {
    { report in
      var figures: Figures = [:]
      for path in paths() {
        let usage = TreeUsage(of: path.path) { report(path, .init(bytes: $0.bytes, inodes: $0.inodes)) }
        guard let usage else { continue }
        let disk = ResourceUsage.Disk(bytes: usage.bytes, inodes: usage.inodes)
        figures[path] = disk
        report(path, disk)
      }
      return figures
    }
  }

  /// By pod. While a walk runs, its pod has the greater of the earlier figures and what has been found so far.
  /// The walks of one pod cover different paths, and one that hangs does not hold up the others.
  func usage(_ walks: [String: [Walk]]) async -> [String: Figures] {
    if wait == nil {
      wait = Task { [timeout] in try? await Task.sleep(for: timeout) }
      Task { await measureAll(walks) }
    }
    await wait?.value
    var figures: [String: Figures] = [:]
    for (id, account) in accounts {
      figures[id.pod, default: [:]].merge(account.state.withLock { $0.figures }) { first, _ in first }
    }
    return figures
  }

  private func measureAll(_ walks: [String: [Walk]]) async {
    accounts = accounts.filter { id, account in
      walks[id.pod] != nil || account.state.withLock { $0.nextWalk == nil }
    }
    let all = walks.flatMap { pod, list in
      list.enumerated().map { (WalkID(pod: pod, position: $0.offset), $0.element) }
    }
    for (id, walk) in all {
      let account = accounts[id] ?? Account()
      accounts[id] = account
      guard let due = account.state.withLock({ $0.nextWalk }), due <= .now else { continue }
      account.state.withLock { $0.nextWalk = nil }
      let turn = Task<Void, Never> { try? await Task.sleep(for: Self.turn) }
      DispatchQueue(label: "pod-usage").async {
        Self.run(walk, for: account)
        turn.cancel()
      }
      await turn.value
    }
    wait.take()?.cancel()
  }

  private static func run(_ walk: Walk, for account: Account) {
    let start = ContinuousClock.now
    let figures = walk { path, found in
      account.state.withLock { state in
        let known = state.figures[path] ?? found
        state.figures[path] = .init(
          bytes: max(known.bytes, found.bytes), inodes: max(known.inodes, found.inodes))
      }
    }
    // The pause limits how much of the kubelet's CPU time one pod can take.
    let pause = min((ContinuousClock.now - start) * 9, .seconds(60))
    account.state.withLock { $0 = (figures, ContinuousClock.now + pause) }
  }
}
