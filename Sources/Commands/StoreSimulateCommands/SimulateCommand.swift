import ArgumentParser

/// `tern-store simulate`. The command of `tern` adds `--cluster`.
struct SimulateCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "simulate", abstract: SimulationArguments.abstract,
    discussion: SimulationArguments.discussion)

  @OptionGroup var arguments: SimulationArguments

  func validate() throws { try arguments.validateForStore() }

  func run() async throws { try await arguments.simulateStore() }
}
