import CFileRecorder
import Foundation

/// A temporary directory. It lists the system calls that one thread makes there, also from within LMDB, and can fail
/// any of them. The calls of other threads pass unchanged, so tests can run in parallel.
final class TracedDirectory {
  /// In place of an errno, this makes a read or a write transfer only one byte.
  static let short: Int32 = -1

  let path = FileManager.default.temporaryDirectory.resolvingSymlinksInPath().path + "/tern-calls-\(UUID())"
  private var calls: [String] = []
  private var fault: ((String) -> Int32)?

  init() throws { try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: false) }

  deinit { try? FileManager.default.removeItem(atPath: path) }

  /// Returns the calls of `body`, such as "fsync ./data.mdb", and its result or error.
  /// `fault` is asked before each call for its errno, or 0.
  func trace(fault: @escaping (String) -> Int32 = { _ in 0 }, _ body: () throws -> Any) -> (
    calls: [String], outcome: Result<Any, any Error>
  ) {
    (calls, self.fault) = ([], fault)
    file_recorder_hook(
      { context, call, descriptor, path in
        let directory = Unmanaged<TracedDirectory>.fromOpaque(context!).takeUnretainedValue()
        return directory.enter(
          String(cString: call!), path.map { String(cString: $0) } ?? target(of: "\(descriptor)"))
      }, Unmanaged.passUnretained(self).toOpaque())
    let outcome = Result(catching: body)
    file_recorder_hook(nil, nil)
    self.fault = nil
    return (calls, outcome)
  }

  /// How many descriptors of this process refer to the directory or a file in it.
  var openCount: Int { openTargets().count { $0.hasPrefix(path) } }

  private func enter(_ name: String, _ file: String?) -> Int32 {
    guard file?.hasPrefix(path) ?? true else { return 0 }
    let call = file.map { "\(name) .\($0.dropFirst(path.count))" } ?? name
    calls.append(call)
    return fault?(call) ?? 0
  }
}

/// Fails only the call at this place among those that `counts` selects.
func failing(call place: Int, with code: Int32, counts: @escaping (String) -> Bool = { _ in true }) -> (
  String
) -> Int32 {
  var seen = 0
  return { call in
    guard counts(call) else { return 0 }
    seen += 1
    return seen == place + 1 ? code : 0
  }
}

func target(of descriptor: String) -> String? {
  try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/fd/\(descriptor)")
}

func openTargets() -> [String] {
  ((try? FileManager.default.contentsOfDirectory(atPath: "/proc/self/fd")) ?? []).compactMap(target)
}
