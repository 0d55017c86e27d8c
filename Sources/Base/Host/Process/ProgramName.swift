import Synchronization

/// The executable whose subcommands messages and hints name.
package enum ProgramName {
  private static let name = Mutex("tern")

  /// An executable that is used without `tern` beside it sets this first of all.
  package static var current: String {
    get { name.withLock { $0 } }
    set { name.withLock { $0 = newValue } }
  }

  /// With the path by which the user has called it, so that a command can be pasted where it is not on the PATH.
  package static var asInvoked: String {
    let path = CommandLine.arguments.first ?? ""
    let needsNoQuotes = path.allSatisfy { $0.isLetter || $0.isNumber || "/._-".contains($0) }
    return needsNoQuotes && path.hasSuffix("/" + current) ? path : current
  }

  /// Returns a subcommand as messages quote it, such as `` `tern down` ``.
  package static func quoting(_ subcommand: String) -> String { "`\(current) \(subcommand)`" }
}
