import ArgumentParser
import Checkers
import Host

struct CheckHistoryCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "history",
    abstract: "Verify a recorded history of requests and watches.",
    discussion: """
      Checks what clients observed against the log of revisions, as `tern simulate` does: linearizability, \
      and the guarantees of watches and leases. The file has one JSON object a line. \
      Sources/Simulation/Checkers/History/HistoryWriter.swift in Tern's source describes the format.

      A history of the Kubernetes API is recognized by its first line. Its writes and consistent reads must be \
      linearizable, its lists snapshots, and its watches without a gap, repeat or reordering. \
      Sources/Simulation/Checkers/API/APIHistoryReader.swift describes that format.

      Prints each violation, and exits with 1 if there is one or the file is not a history.
      """)

  private static let maxBytes = 2 << 30

  @Argument(help: ArgumentHelp("The history file.", valueName: "file"), completion: .file())
  var path: String

  @Option(
    help: ArgumentHelp(
      "How much faster or slower than the history's clock a member's clock may run: 0.01 is 1%.",
      valueName: "fraction"))
  var clockDrift = 0.0

  func validate() throws {
    guard (0...0.5).contains(clockDrift) else { throw ValidationError("--clock-drift must be from 0 to 0.5") }
  }

  func run() throws {
    let result: (violations: [Violation], summary: String)
    do {
      result = try check(try SmallFile.read(path, limit: Self.maxBytes))
    } catch let error as HistoryError {
      throw CommandFailure("\(path): \(error)")
    } catch {
      throw CommandFailure("\(error)")
    }
    for violation in result.violations { StandardOutput.print(violation.description) }
    StandardOutput.print("\(result.summary), \(result.violations.count) violations")
    if !result.violations.isEmpty { throw ExitCode.failure }
  }

  private func check(_ bytes: [UInt8]) throws -> (violations: [Violation], summary: String) {
    if let history = try APIHistoryReader.read(bytes) {
      let summary = "\(history.operations.count) operations, \(history.watches.count) watches"
      return (APIChecker.check(history), summary)
    }
    let history = try HistoryReader.read(bytes)
    let summary = """
      \(history.operations.count) operations, \(history.commits.count) revisions, \
      \(history.watches.count) watches
      """
    return (HistoryChecker.check(history, HistoryChecker.Options(lease: .init(drift: clockDrift))), summary)
  }
}
