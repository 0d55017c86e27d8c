package import ArgumentParser

/// The subcommands that build a cluster of machines and look after it.
package enum MachineCommands {
  /// In the order of `tern --help`.
  package static let all: [any ParsableCommand.Type] = [InitCommand.self, JoinCommand.self, BackupCommand.self, DoctorCommand.self, SettingsCommand.self, MachineCommand.self]
}
