internal import Host

/// What the threads of a process are doing at one moment.
struct ThreadStates {
  enum State {
    case runnable, sleeping, waitingForDisk, stopped
  }

  struct Thread: Equatable {
    var state: State
    var cpuSeconds: Double
  }

  /// By their IDs. Empty if /proc does not tell.
  var threads: [String: Thread] = [:]

  func has(_ state: State) -> Bool { threads.values.contains { $0.state == state } }
}

extension ThreadStates {
  init(process: Int32) {
    let directory = "/proc/\(process)/task"
    for id in (try? Directories.names(in: directory)) ?? [] {
      threads[id] = (try? SmallFile.read("\(directory)/\(id)/stat")).flatMap(Thread.init(stat:))
    }
  }
}

extension ThreadStates.Thread {
  /// USER_HZ, which is the same on every architecture that Tern runs on.
  private static let ticksPerSecond = 100.0

  /// Parses proc_pid_stat(5). The name, in parentheses, may hold any character.
  init?(stat: [UInt8]) {
    guard let end = stat.lastIndex(of: UInt8(ascii: ")")) else { return nil }
    let fields = String(decoding: stat[(end + 1)...], as: UTF8.self).split(separator: " ")
    guard fields.count > 12, let user = Double(fields[11]), let system = Double(fields[12]) else {
      return nil
    }
    cpuSeconds = (user + system) / Self.ticksPerSecond
    state =
      switch fields[0] {
      case "R": .runnable
      case "D": .waitingForDisk
      case "T", "t": .stopped
      default: .sleeping
      }
  }
}
