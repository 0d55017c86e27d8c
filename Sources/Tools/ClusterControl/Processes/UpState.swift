import Glibc
package import Host
import Primitives

/// What `tern down` must know: which directories the members of a `tern up` hold, and whether that `up` is
/// still there to be asked. Kept in `tern.up` beside the members' directories.
///
/// An `up` that keeps running holds an flock on the file; a detached one leaves it unlocked. Members are found
/// by the locks on their own directories, so no process is ever taken for another that had its number.
package struct UpState: Hashable {
  /// The `up` itself.
  var process: Int32
  /// The members' data directories, absolute.
  package var directories: [String]
  /// Whether the `up` has started each server once and stays, so that it follows those that others start.
  package var isFollowing = false

  package static func file(in dataDirectory: String) -> String { dataDirectory + "/tern.up" }

  var text: String {
    let lines = ["up \(process)"] + directories.map { "member \($0)" } + (isFollowing ? ["following"] : [])
    return lines.joined(separator: "\n") + "\n"
  }

  package init(process: Int32, directories: [String]) {
    self.process = process
    self.directories = directories
  }

  /// Nil for a text that isn't one.
  init?(_ text: String) {
    var lines = text.split(separator: "\n")
    guard let first = lines.first, first.hasPrefix("up "), let process = Int32(first.dropFirst(3)),
      process > 0
    else {
      return nil
    }
    lines.removeFirst()
    self.process = process
    isFollowing = lines.contains("following")
    directories = lines.filter { $0.hasPrefix("member ") }.map { String($0.dropFirst("member ".count)) }
  }
}

/// The open state file.
package final class UpStateFile {
  private let descriptor: Int32
  private let path: String

  /// Takes the file for a new `up`, with the lock. `tern down` holds that for a moment when it reads the file.
  package init(in dataDirectory: String) throws(CommandFailure) {
    path = UpState.file(in: dataDirectory)
    descriptor = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0o644)
    guard descriptor >= 0 else {
      throw CommandFailure("cannot open \(path): \(errnoText(errno)).")
    }
    for _ in 0..<5 where flock(descriptor, LOCK_EX | LOCK_NB) != 0 { usleep(20_000) }
    guard flock(descriptor, LOCK_EX | LOCK_NB) == 0 else {
      throw CommandFailure(
        "another \(ProgramName.quoting("up")) is running in \(dataDirectory). "
          + "Stop it with \(ProgramName.quoting("down")), or choose another directory with --data-dir.",
        status: .busy)
    }
  }

  deinit {
    if descriptor >= 0 { close(descriptor) }
  }

  package func write(_ state: UpState) {
    let text = state.text
    // In this order, `tern down` never finds the file empty.
    _ = pwrite(descriptor, text, text.utf8.count, 0)
    ftruncate(descriptor, text.utf8.count)
  }

  /// Lets another `up` take the file.
  package func unlock() {
    flock(descriptor, LOCK_UN)
  }

  /// The `up` that wrote the file last.
  package var writer: Int32? {
    (try? SmallFile.readText(path)).flatMap(UpState.init)?.process
  }

  package func remove() {
    unlink(path)
  }

  /// What is written, and whether its `up` still runs; nil where there is none.
  package static func read(in dataDirectory: String) throws(CommandFailure) -> (
    state: UpState, isForeground: Bool
  )? {
    let path = UpState.file(in: dataDirectory)
    let descriptor = open(path, O_RDONLY | O_CLOEXEC)
    if descriptor < 0, errno == ENOENT { return nil }
    guard descriptor >= 0 else {
      throw CommandFailure(
        "cannot read \(path): \(errnoText(errno)). Run the command as the user who started the cluster."
      )
    }
    defer { close(descriptor) }
    var bytes = [UInt8](repeating: 0, count: 65_536)
    let count = pread(descriptor, &bytes, bytes.count, 0)
    guard count != 0 else { return nil }
    guard count > 0, let state = UpState(String(decoding: bytes[..<count], as: UTF8.self)) else {
      throw CommandFailure(
        "\(path) is corrupt. Remove it, and stop the processes named in the servers' tern.pid files.")
    }
    return (state, flock(descriptor, LOCK_SH | LOCK_NB) != 0)
  }
}
