import Archive
import ArgumentParser
import CommandSupport
import Host
import Logging
import MachineBackup
import MachineState
import StoreConfiguration

struct BackupCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "backup",
    abstract: "Save, schedule, list, verify and restore backups of the cluster.",
    discussion: """
      The forms of earlier releases still work, also with --passphrase-file and --output:
        tern backup FILE [--snapshot]
        tern backup --schedule URL [--every] [--keep] [--flush-interval]
          [--s3-endpoint] [--s3-region] [--s3-credentials-file] [--s3-ca-file]
        tern backup --unschedule
      """,
    subcommands: [
      BackupSaveCommand.self, BackupScheduleCommand.self, BackupUnscheduleCommand.self,
      BackupListCommand.self,
      BackupVerifyCommand.self, BackupRestoreCommand.self, LegacyBackupCommand.self,
    ], defaultSubcommand: LegacyBackupCommand.self)

  static func master(logName: String = "backup", level: LogConfiguration.Level = .warning) throws -> Machine {
    try Machine.load(
      .master,
      logger: Logger(label: "tern.backup", name: logName, LogConfiguration(level: level, format: .text)))
  }

  static func schedule() throws -> BackupSchedule { try BackupSchedule(on: master(), as: ServiceUser.find()) }

  static func scheduledArchive() async throws -> ArchiveSettings {
    do { return try await schedule().settings() } catch {
      throw CommandFailure("Give the archive's URL, because it cannot be looked up: \(error)")
    }
  }
}
