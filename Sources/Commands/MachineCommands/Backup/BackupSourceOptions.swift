import Archive
import ArgumentParser
import BackupFile
import MachineBackup
import MachineState
import ObjectStorage
import StoreCommands

/// The flags of the commands that read a backup's file or an archive.
struct BackupSourceOptions: ParsableArguments {
  @Option(
    help: ArgumentHelp("File with the passphrase of the backup.", valueName: "file"), completion: .file())
  var passphraseFile: String?

  @OptionGroup var bucket: BucketOptions
  @OptionGroup var moment: MomentOptions

  /// Throws if a flag would have no effect on this file or URL.
  func check(_ backup: String?, givenBy flag: String) throws {
    if passphraseFile != nil, backup == nil { throw ValidationError("--passphrase-file needs \(flag)") }
    if bucket.isGiven || moment.isGiven, !StorageLocation.isURL(backup ?? "") {
      throw ValidationError("the flags of a moment, such as --to, and the --s3 flags need \(flag) with a URL")
    }
  }

  func source(_ backup: String) throws -> BackupSource {
    StorageLocation.isURL(backup)
      ? .archive(try moment.fetch(bucket.settings(url: backup, passphraseFile: passphraseFile)))
      : .file(backup, passphrase: try passphraseFile.map(Passphrase.read))
  }

  /// On a master, the URL of the scheduled archive needs neither a passphrase nor credentials.
  func source(_ backup: String, on machine: Machine) throws -> BackupSource {
    guard StorageLocation.isURL(backup), passphraseFile == nil, !bucket.isGiven,
      let settings = try BackupSchedule(on: machine, as: .find()).localCopy(), settings.location.url == backup
    else { return try source(backup) }
    return .archive(try moment.fetch(settings))
  }

  func scheduledSource() async throws -> BackupSource {
    var settings = try await BackupCommand.scheduledArchive()
    if let passphraseFile { settings.passphrase = try Passphrase.read(from: passphraseFile) }
    return .archive(try moment.fetch(settings))
  }
}
