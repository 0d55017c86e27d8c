internal import Glibc
internal import Subprocess
internal import SystemPackage
import Timing

/// Another program of this machine, such as `nft`. It is run without a shell, so arguments stay text.
package struct Program: Sendable {
  package struct Failure: Error, CustomStringConvertible {
    package var description: String
    /// Nil unless the program has run and exited by itself.
    package var exitCode: Int?
  }

  /// The `PATH` of a service or of `sudo` often lacks these.
  private static let systemDirectories = ["/usr/local/sbin", "/usr/sbin", "/sbin", "/usr/bin", "/bin"]
  private static let maxOutputBytes = 64 << 20

  package let name: String

  package init(_ name: String) { self.name = name }

  /// Where it is installed, or nil if it is not.
  package var path: String? {
    if name.contains("/") { return access(name, X_OK) == 0 ? name : nil }
    let searched = getenv("PATH").map { String(cString: $0).split(separator: ":").map(String.init) } ?? []
    return (searched + Self.systemDirectories).map { "\($0)/\(name)" }.first { access($0, X_OK) == 0 }
  }

  /// Returns its standard output. Throws, with its standard error, unless it exits with 0 in time.
  @discardableResult
  package func run(
    _ arguments: [String], input: [UInt8] = [], timeout: Duration = .seconds(60)
  ) async throws(Failure) -> String {
    guard let path else { throw Failure(description: "\(name) is not installed, or not on the PATH") }
    let command = ([name] + arguments).joined(separator: " ")
    do {
      let timeoutError = Failure(description: "it did not finish within \(timeout)")
      return try await withTimeout(timeout, throwing: timeoutError) {
        try await Self.run(path, arguments, input: input)
      }
    } catch {
      throw Failure(description: "`\(command)` failed: \(error)", exitCode: (error as? Failure)?.exitCode)
    }
  }

  private static func run(_ path: String, _ arguments: [String], input: [UInt8]) async throws -> String {
    let result = try await Subprocess.run(
      .path(FilePath(path)), arguments: Arguments(arguments), input: .inputWriter,
      output: .bytes(limit: maxOutputBytes), error: .bytes(limit: maxOutputBytes)
    ) { execution in
      // A program may exit without reading, and its status says why. With `.array`, Subprocess 1.0.2 then traps.
      _ = try? await execution.standardInputWriter.write(input)
    }
    guard result.terminationStatus.isSuccess else {
      let lines = String(decoding: result.standardError.prefix(2048), as: UTF8.self).split(separator: "\n")
      var exitCode: Int?
      if case .exited(let code) = result.terminationStatus { exitCode = Int(code) }
      throw Failure(
        description: lines.isEmpty ? "\(result.terminationStatus)" : lines.joined(separator: "; "),
        exitCode: exitCode)
    }
    return String(decoding: result.standardOutput, as: UTF8.self)
  }
}
