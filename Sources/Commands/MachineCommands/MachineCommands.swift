package import ArgumentParser

/// The subcommands that build a cluster of machines and look after it.
package enum MachineCommands {
  /// In the order of `tern --help`.
  package static let all: [any ParsableCommand.Type] = [
    InitCommand.self, JoinCommand.self, UpgradeCommand.self, DrainCommand.self, UndrainCommand.self,
    RebootCommand.self, ShutdownCommand.self,
    BackupCommand.self, RecoverCommand.self,
    ResetCommand.self, DoctorCommand.self, SettingsCommand.self, AddonCommand.self, MoveCommand.self,
    AdoptCommand.self,
  ]

  /// The subcommands that systemd starts.
  package static let roles: [any ParsableCommand.Type] = [MachineCommand.self, WatchdogCommand.self]

  package static let member: any ParsableCommand.Type = MachineMemberCommand.self
}
