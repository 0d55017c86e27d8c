import ArgumentParser
import Host
import StoreConfiguration

/// ArgumentParser calls a misspelt subcommand an unexpected argument, and ignores it before `--help`.
enum UnknownSubcommand {
  /// Throws if a word in the place of a subcommand names none. With a default subcommand, it is an argument.
  static func check(_ arguments: [String], of root: any ParsableCommand.Type) throws(CommandFailure) {
    var (parent, path) = (root, root._commandName)
    for word in arguments.dropFirst(arguments.first == "help" ? 1 : 0) {
      let children = parent.configuration.subcommands
      guard !children.isEmpty, !word.hasPrefix("-"), word != "help" else { return }
      guard let child = children.first(where: { $0._commandName == word }) else {
        guard parent.configuration.defaultSubcommand == nil else { return }
        let names = children.filter { $0.configuration.shouldDisplay }.map { $0._commandName }
        let nearest =
          names.first { word.count > 2 && $0.hasPrefix(word) } ?? Suggestion.nearest(to: word, among: names)
        throw CommandFailure(
          "Error: `\(path)` has no subcommand '\(word.escapingControlCharacters)'."
            + (nearest.map { " Did you mean '\($0)'?" } ?? "") + "\n  See '\(path) --help' for the list.",
          status: .usage)
      }
      (parent, path) = (child, "\(path) \(word)")
    }
  }
}
