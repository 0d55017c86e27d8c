internal import NIOCore

/// Whether somebody waits to hear how far a watch has come. Any number of requests are answered by one
/// report, but only by one that was asked for after them.
struct ProgressRequests {
  /// How long a member says nothing, for the watch is behind, until it is asked again.
  static let timeout: TimeAmount = .milliseconds(100)

  private(set) var isOpen = false
  private var hasMore = false
  private var question = 0

  /// Whether to ask now.
  mutating func request() -> Bool {
    hasMore = isOpen
    isOpen = true
    return !hasMore
  }

  /// The number of the question that goes out now.
  mutating func asked() -> Int {
    hasMore = false
    question += 1
    return question
  }

  func isPending(_ question: Int) -> Bool {
    isOpen && question == self.question
  }

  /// Whether to ask again, for those who came meanwhile.
  mutating func receivedResponse() -> Bool {
    isOpen = exchange(&hasMore, with: false)
    return isOpen
  }
}

/// Whether a stream's member can be believed when it is asked how far the watches have come. Before 3.4.31
/// and 3.5.13 an etcd answers at once, perhaps before the changes that it speaks of
/// (kubernetes/kubernetes#123192).
enum ProgressTrust {
  case unknown
  case exact
  case early

  /// How long the changes may come after such an answer: what has been written leaves such a member within
  /// 100 ms.
  static let lag: TimeAmount = .milliseconds(250)

  init(version: String) {
    let parts = version.split(separator: ".").map { Int($0.prefix { $0.isNumber }) ?? 0 }
    guard parts.count >= 3 else {
      self = .early
      return
    }
    let isExact =
      switch (parts[0], parts[1]) {
      case (3, 4): parts[2] >= 31
      case (3, 5): parts[2] >= 13
      default: (parts[0], parts[1]) > (3, 5)
      }
    self = isExact ? .exact : .early
  }
}
