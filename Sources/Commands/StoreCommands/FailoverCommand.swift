import ArgumentParser

struct FailoverCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "failover", abstract: FailoverArguments.abstract, discussion: FailoverArguments.discussion)

  @OptionGroup var arguments: FailoverArguments

  func validate() throws { try arguments.validateForStore() }

  func run() async throws { try await arguments.runForStore() }
}
