import ArgumentParser
import Host
import StoreConfiguration

/// ArgumentParser calls a misspelt subcommand an unexpected argument, and ignores it before `--help`.
enum UnknownSubcommand {
  /// What other programs call our subcommands.
  private static let synonyms = [
    "start": "up", "stop": "down", "ls": "list", "rm": "remove", "delete": "remove", "remove": "delete",
    "uncordon": "undrain", "benchmark": "bench", "certificates": "certs",
  ]

  /// Throws if a word in the place of a subcommand names none. With a default subcommand, it is an argument.
  static func check(_ arguments: [String], of root: any ParsableCommand.Type) throws(CommandFailure) {
    var (parent, path) = (root, root._commandName)
    for word in arguments.dropFirst(arguments.first == "help" ? 1 : 0) {
      let children = parent.configuration.subcommands
      guard !children.isEmpty, !word.hasPrefix("-"), word != "help" else { return }
      guard let child = children.first(where: { $0._commandName == word }) else {
        guard parent.configuration.defaultSubcommand == nil else { return }
        let meant = suggestions(for: word, in: parent).map { "'\($0)'" }.joined(separator: " or ")
        throw CommandFailure(
          "Error: `\(path)` has no subcommand '\(word.escapingControlCharacters)'."
            + (meant.isEmpty ? "" : " Did you mean \(meant)?") + "\n  See '\(path) --help' for the list.",
          status: .usage)
      }
      (parent, path) = (child, "\(path) \(word)")
    }
  }

  /// The meaning of a word counts before its spelling, by which `stop` would be `top`.
  private static func suggestions(for word: String, in parent: any ParsableCommand.Type) -> [String] {
    func children(of command: any ParsableCommand.Type) -> [any ParsableCommand.Type] {
      command.configuration.subcommands.filter { $0.configuration.shouldDisplay }
    }
    if word == "version" { return ["--version"] }
    let names = children(of: parent).map { $0._commandName }
    if let synonym = synonyms[word], names.contains(synonym) { return [synonym] }
    let owners = children(of: parent).filter { children(of: $0).contains { $0._commandName == word } }
    guard owners.isEmpty else { return owners.map { "\($0._commandName) \(word)" } }
    let nearest =
      names.first { word.count > 2 && $0.hasPrefix(word) } ?? Suggestion.nearest(to: word, among: names)
    return nearest.map { [$0] } ?? []
  }
}
