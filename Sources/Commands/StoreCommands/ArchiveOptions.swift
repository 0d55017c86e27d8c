package import Archive
import ArgumentParser
import BackupFile
import CommandSupport
import Glibc
import Host
import ObjectStorage

/// How to reach a bucket. No flag takes a secret, because all users can read a command line.
package struct BucketOptions: ParsableArguments {
  static let urlHelp: ArgumentHelp = "The archive: s3://BUCKET/PREFIX, or file:///FOLDER."

  @Option(
    name: .customLong("s3-endpoint"),
    help: ArgumentHelp("The bucket's server. With --s3-region, it defaults to that of AWS.", valueName: "url")
  )
  var endpoint: String?

  @Option(
    name: .customLong("s3-region"),
    help: ArgumentHelp("The bucket's region. Defaults to us-east-1.", valueName: "region"))
  var region: String?

  @Option(
    name: .customLong("s3-credentials-file"),
    help: ArgumentHelp(
      "File with the lines AWS_ACCESS_KEY_ID=... and AWS_SECRET_ACCESS_KEY=... Without it, these are read from "
        + "the environment.", valueName: "file"), completion: .file())
  var credentialsFile: String?

  @Option(
    name: .customLong("s3-ca-file"),
    help: ArgumentHelp(
      "CA bundle that verifies the bucket's server, instead of the system's.", valueName: "file"),
    completion: .file())
  var caFile: String?

  package init() {}

  package var isGiven: Bool { [endpoint, region, credentialsFile, caFile].contains { $0 != nil } }

  package func settings(url: String, passphraseFile: String?) throws -> ArchiveSettings {
    guard let passphraseFile else {
      throw ValidationError("an archive is always encrypted, so it needs --passphrase-file")
    }
    return ArchiveSettings(location: try location(url), passphrase: try Passphrase.read(from: passphraseFile))
  }

  func location(_ url: String) throws -> StorageLocation {
    var location = StorageLocation(url: url)
    guard url.hasPrefix("s3://") else {
      if isGiven { throw ValidationError("the --s3 flags need a URL of the form s3://BUCKET/PREFIX") }
      return location
    }
    (location.endpoint, location.region) = (endpoint, region)
    location.caBundle = try caFile.map { try SmallFile.readText($0, limit: 1 << 20) }
    guard let credentialsFile else {
      location.credentials = S3Credentials { name in getenv(name).map { String(cString: $0) } }
      return location
    }
    location.credentials = S3Credentials(file: try SmallFile.readText(credentialsFile, limit: 1 << 16))
    guard location.credentials != nil else {
      throw ValidationError(
        "\(credentialsFile) must set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, each once")
    }
    return location
  }
}

/// How often an archiver writes, and what it keeps.
package struct ScheduleOptions: ParsableArguments {
  @Option(help: ArgumentHelp("Time between full backups. Defaults to 6h.", valueName: "duration"))
  var every: DurationArgument?

  @Option(help: ArgumentHelp("How far back a restore can go. Defaults to 7d.", valueName: "duration"))
  var keep: DurationArgument?

  @Option(help: ArgumentHelp("Time between uploads of changes. Defaults to 3s.", valueName: "duration"))
  var flushInterval: DurationArgument?

  package init() {}

  package var isGiven: Bool { [every, keep, flushInterval].contains { $0 != nil } }

  package func validate() throws {
    if let every, every.seconds < 1 { throw ValidationError("--every must be at least 1s") }
    if let keep, keep.seconds < 1 { throw ValidationError("--keep must be at least 1s") }
    if let flushInterval, !(0.1...60).contains(flushInterval.seconds) {
      throw ValidationError("--flush-interval must be from 100ms to 60s")
    }
  }

  package func applied(to settings: ArchiveSettings) -> ArchiveSettings {
    var settings = settings
    if let every { settings.intervalSeconds = every.seconds }
    if let keep { settings.retentionSeconds = keep.seconds }
    if let flushInterval { settings.flushSeconds = flushInterval.seconds }
    return settings
  }
}

/// Which state of an archive to restore.
package struct MomentOptions: ParsableArguments {
  @Option(
    help: ArgumentHelp(
      "The moment to restore, with its time zone, such as 2027-03-01T14:02+01:00. Defaults to the latest.",
      valueName: "time"),
    transform: Self.moment)
  var to: Moment?

  @Option(
    help: ArgumentHelp(
      "One of those of `tern snapshot list`. Defaults to the newest at that moment.", valueName: "number"))
  var timeline: Int64?

  package init() {}

  package var isGiven: Bool { to != nil || timeline != nil }

  package func fetch(_ settings: ArchiveSettings) throws -> ArchiveFetch {
    try ArchiveFetch(settings, to: to, timeline: timeline)
  }

  private static func moment(_ text: String) throws -> Moment {
    guard let moment = Moment(text) else {
      throw ValidationError(
        "expected a date, a time and a time zone, such as 2027-03-01T14:02+01:00 or 2027-03-01T13:02:30Z")
    }
    return moment
  }
}
