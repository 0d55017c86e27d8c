import CLinux
import Glibc
import Host
import Images

/// A program that is started without Swift's concurrency. `Program` cannot serve here: it knows no namespaces,
/// and a node's init has to reap all children itself.
struct Executable {
  let path: String

  /// This executable, also after it has been replaced or a mount has hidden it.
  static var tern: Executable { Executable(path: Directories.absolute("/proc/self/exe")) }

  init(path: String) { self.path = path }

  init(_ name: String) throws(CommandFailure) {
    guard let path = ProgramDirectories.path(of: name) else {
      throw CommandFailure("\(name) is not installed, or not on the PATH")
    }
    self.path = path
  }

  /// See `tern_spawn` for the parameters. Without `environment` the child inherits ours.
  func start(
    _ arguments: [String], files: [Int32] = [STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO],
    environment: [String]? = nil, cgroups: [Int32] = [],
    isolated: Bool = false
  ) throws(CommandFailure) -> Int32 {
    let argv = ([path] + arguments).map { strdup($0) } + [nil]
    let entries = (environment ?? []).map { strdup($0) } + [nil]
    defer { for text in argv + entries { free(text) } }
    func spawn(_ entries: UnsafePointer<UnsafeMutablePointer<CChar>?>) -> Int32 {
      tern_spawn(path, argv, entries, files, Int32(files.count), cgroups, Int32(cgroups.count), isolated)
    }
    return try check(
      environment == nil ? spawn(environ) : spawn(entries), isolated ? "create namespaces" : "start \(path)")
  }

  /// Returns its output, and throws with it unless it exits with 0. The input must fit into a pipe.
  @discardableResult
  func run(_ arguments: [String], input: String = "", isolated: Bool = false) throws(CommandFailure) -> String
  {
    precondition(input.utf8.count <= 4096, "the input fits into the smallest pipe")
    let inputPipe = try Pipe()
    let outputPipe = try Pipe()
    _ = write(inputPipe.writeEnd, input, input.utf8.count)
    inputPipe.closeWriteEnd()
    let process = try start(
      arguments, files: [inputPipe.readEnd, outputPipe.writeEnd, outputPipe.writeEnd], isolated: isolated)
    outputPipe.closeWriteEnd()
    let output = outputPipe.readToEnd()
    var status: Int32 = 0
    while waitpid(process, &status, 0) < 0, errno == EINTR {}
    guard status == 0 else {
      let command = ([path] + arguments).joined(separator: " ")
      throw CommandFailure("`\(command)` failed: \(output.split(separator: "\n").joined(separator: "; "))")
    }
    return output
  }

  /// Runs commands of ip(8), and stops at the first that fails.
  static func ip(_ commands: [String], isolated: Bool = false) throws(CommandFailure) {
    do {
      try Executable("ip").run(
        ["-batch", "-"], input: commands.map { $0 + "\n" }.joined(), isolated: isolated)
    } catch {
      // It ends its message with "Command failed -:LINE".
      let line = error.description.split(separator: ":").last.flatMap { Int($0) } ?? 0
      guard commands.indices.contains(line - 1) else { throw error }
      throw CommandFailure("\(error) (\(commands[line - 1]))")
    }
  }
}
