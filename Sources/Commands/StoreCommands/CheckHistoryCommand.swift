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
      Sources/Tools/Checkers/History/HistoryWriter.swift in Tern's source describes the format.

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
    let history: History
    do {
      history = try HistoryReader.read(try SmallFile.read(path, limit: Self.maxBytes))
    } catch let error as HistoryError {
      throw CommandFailure("\(path): \(error)")
    } catch {
      throw CommandFailure("\(error)")
    }
    let violations = HistoryChecker.check(history, HistoryChecker.Options(lease: .init(drift: clockDrift)))
    for violation in violations { StandardOutput.print(violation.description) }
    StandardOutput.print(
      """
      \(history.operations.count) operations, \(history.commits.count) revisions, \
      \(history.watches.count) watches, \(violations.count) violations
      """)
    if !violations.isEmpty { throw ExitCode.failure }
  }
}
