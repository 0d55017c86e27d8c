import ArgumentParser
import CommandSupport
import EtcdFlags
import Glibc
import Host
import Logging
import MasterProcess
import StoreConfiguration

/// ArgumentParser only lists this command. Its flags have Go's syntax, and `EtcdFlags` parses them.
struct EtcdCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "etcd",
    abstract: "Run one member with etcd's flags, variables or configuration file.",
    discussion: "`tern etcd --help` lists the flags. The executable runs this command if it is named etcd.")

  /// Returns nil if the command line is not for this command. Child processes are always started as `tern`.
  static func arguments(in commandLine: [String]) -> [String]? {
    if commandLine.first?.split(separator: "/").last == "etcd" { return Array(commandLine.dropFirst()) }
    return commandLine.dropFirst().first == "etcd" ? Array(commandLine.dropFirst(2)) : nil
  }

  static func run(_ arguments: [String], commit: String) async throws {
    let invocation: EtcdInvocation
    do {
      invocation = try EtcdInvocation(arguments: arguments, environment: environment) {
        try SmallFile.readText($0, limit: 1 << 20)
      }
    } catch {
      throw CommandFailure("\(error)", status: .configuration)
    }
    switch invocation {
    case .help: StandardOutput.print(EtcdInvocation.usage)
    case .version: StandardOutput.print(EtcdMaster.versionText(version: TernVersion.current, commit: commit))
    case .serve(let settings):
      try await EtcdMaster.run(settings, version: TernVersion.current) {
        Logger(label: "tern.master", name: settings.member.name, $0, hasEtcdKeys: true)
      }
    }
  }

  private static var environment: [String: String] {
    var variables: [String: String] = [:]
    for index in 0... {
      guard let entry = environ[index] else { break }
      let parts = String(cString: entry).split(separator: "=", maxSplits: 1)
      if parts.count == 2 { variables[String(parts[0])] = String(parts[1]) }
    }
    return variables
  }
}
