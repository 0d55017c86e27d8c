import Glibc
import Host
import PlantedBugs
import Primitives

/// Looks for one planted bug in a process of its own: some bugs make the members trap.
package enum PlantedBugSearch {
  struct Row {
    var bug: String
    /// Who found it: the invariant or checker; nil when nobody did.
    var finder: String?
    var seeds: String
    var seconds: Double
  }

  /// Searches for each planted bug of the store in turn, and prints a table. Returns whether all were found.
  package static func findAll(first: UInt64, seeds: UInt64, seconds: Int, jobs: Int) throws -> Bool {
    let arguments = [
      "--first", "\(first)", "--seeds", "\(seeds)", "--time", "\(seconds)", "--jobs", "\(jobs)",
    ]
    return try findAll(PlantedBug.allCases.map(\.rawValue), arguments: arguments)
  }

  /// The same for any bugs. `arguments` are those of `tern simulate` that bound the search.
  package static func findAll(_ bugs: [String], arguments: [String]) throws -> Bool {
    let rows = try bugs.map { try run($0, arguments: arguments) }
    StandardOutput.print(table(rows))
    return rows.allSatisfy { $0.finder != nil }
  }

  private static func run(_ bug: String, arguments: [String]) throws -> Row {
    let began = Clocks.monotonicSeconds()
    let (text, termination) = try simulate(["--planted", bug] + arguments)
    let row = Row(
      bug: bug, finder: finder(text, termination), seeds: count(text),
      seconds: Clocks.monotonicSeconds() - began)
    StandardError.print(line(row).joined(separator: "  "))
    return row
  }

  /// Runs `tern simulate` to its end, and returns all that it has printed.
  private static func simulate(_ arguments: [String]) throws -> (String, ChildProcess.Termination) {
    var ends: [Int32] = [-1, -1]
    guard pipe(&ends) == 0 else {
      throw CommandFailure("cannot create a pipe: \(errnoText(errno))")
    }
    defer { close(ends[0]) }
    let process: Int32
    do {
      defer { close(ends[1]) }
      process = try ChildProcess.start(
        ["simulate"] + arguments, output: .descriptor(ends[1]), environment: ["SWIFT_BACKTRACE=enable=no"])
    }
    let output = SmallFile.readAll(from: ends[0], limit: .max) ?? []
    var status: Int32 = 0
    while waitpid(process, &status, 0) < 0, errno == EINTR {}
    return (String(decoding: output, as: UTF8.self), ChildProcess.Termination(waitStatus: status))
  }

  static func finder(_ text: String, _ termination: ChildProcess.Termination) -> String? {
    let lines = text.split(separator: "\n")
    if case .signal = termination {
      let fatal = lines.first { $0.contains("Fatal error") || $0.contains("Precondition failed") }
      return "trap: " + (fatal.flatMap { $0.split(separator: ": ").last.map(String.init) } ?? "fatal signal")
    }
    guard let failure = lines.first(where: { $0.hasPrefix("seed ") && $0.contains(": ") }) else { return nil }
    return failure.split(separator: " ", maxSplits: 2).dropFirst(2).first.map {
      String($0.prefix { $0 != ":" })
    }
  }

  static func count(_ text: String) -> String {
    let line = text.split(separator: "\n").last { $0.contains(" seeds, ") && $0.contains("simulated hours,") }
    return line.flatMap { $0.split(separator: " ").first.map(String.init) } ?? "?"
  }

  private static func line(_ row: Row) -> [String] {
    [
      row.bug, row.finder == nil ? "NOT FOUND" : "found", row.seeds,
      "\(Double(Int(row.seconds * 10)) / 10)", row.finder ?? "",
    ]
  }

  static func table(_ rows: [Row]) -> String {
    let lines = [["planted bug", "", "seeds", "seconds", "found by"]] + rows.map(line)
    let widths = (0..<5).map { column in lines.map { $0[column].count }.max() ?? 0 }
    let text = lines.map { line in
      zip(line, widths).map { $0 + String(repeating: " ", count: $1 - $0.count) }.joined(separator: "  ")
    }
    let missing = rows.count { $0.finder == nil }
    return text.joined(separator: "\n")
      + "\n\(rows.count) bugs planted, \(rows.count - missing) found, \(missing) not found"
  }
}
