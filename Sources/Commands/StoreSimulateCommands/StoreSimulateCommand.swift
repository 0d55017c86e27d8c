package import ArgumentParser
import StoreCommands

/// The store's subcommands that need the simulator or the checkers, which `tern-masters` leaves out.
package enum StoreSimulateCommand {
  package static let check: any ParsableCommand.Type = CheckCommand.self
  package static let simulate: any ParsableCommand.Type = SimulateCommand.self
}

struct CheckCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "check",
    abstract: "Verify stored data, or a history of requests.",
    subcommands: [StoreCommand.checkData, CheckHistoryCommand.self])
}
