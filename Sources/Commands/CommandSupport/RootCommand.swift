package import ArgumentParser
import Console
import Host

/// The top-level command of an executable.
package protocol RootCommand: AsyncParsableCommand {}

extension RootCommand {
  package static var exitCodesHelp: String {
    """
    Exit codes of all subcommands:
      0    success, or graceful shutdown on request
      1    failure; see standard error (`status`: no quorum)
      64   invalid command line
      74   a file could not be read, or this user may not reach the store
      75   data directory in use, or cluster already running
      78   invalid configuration; standard error names the file, line and key
      130  forced exit after a second Ctrl-C (143 after a second SIGTERM)
    """
  }

  /// Runs the selected subcommand, and turns a `CommandFailure` into its message and exit code. `first`
  /// returns true if it has handled the command line itself.
  package static func runSubcommand(arguments: [String]? = nil, first: @Sendable () async throws -> Bool)
    async
  {
    Heartbeat.start()
    do {
      if try await first() { return }
      var arguments = arguments ?? Array(CommandLine.arguments.dropFirst())
      // kubectl, kubeadm and etcdctl have it as a subcommand.
      if arguments == ["version"] { arguments = ["--version"] }
      try UnknownSubcommand.check(arguments, of: self)
      let command = try await asyncParseAsRoot(arguments)
      if var command = command as? any AsyncParsableCommand {
        try await command.run()
      } else {
        // This task does not touch the command again.
        nonisolated(unsafe) var command = command
        try await BlockingThread.run { try command.run() }
      }
    } catch let failure as CommandFailure {
      if !failure.description.isEmpty { Message.printError(failure.description) }
      exit(withError: ExitCode(failure.status.rawValue))
    } catch {
      let (code, text) = (exitCode(for: error), fullMessage(for: error))
      if !text.isEmpty { code.isSuccess ? Message.print(text) : Message.printError(text) }
      exit(withError: code)
    }
  }
}
