package import Archive
package import ArgumentParser
import BackupFile
import CommandSupport
import Glibc
import Host
package import ObjectStorage

/// How to reach a bucket. No flag takes a secret, because all users can read a command line.
package struct BucketOptions: ParsableArguments {
  enum Addressing: String, CaseIterable, ExpressibleByArgument { case path, virtual }

  package static let urlHelp: ArgumentHelp = "The archive: s3://BUCKET/PREFIX, or file:///FOLDER."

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
    name: .customLong("s3-addressing"),
    help: ArgumentHelp(
      "Whether requests go to HOST/BUCKET, the default, or to BUCKET.HOST.", valueName: "style"))
  var addressing: Addressing?

  @Option(
    name: .customLong("s3-credentials-file"),
    help: ArgumentHelp(
      "File with the lines AWS_ACCESS_KEY_ID=... and AWS_SECRET_ACCESS_KEY=... It is read again for each request. "
        + "Without it, they come from the environment.", valueName: "file"), completion: .file())
  var credentialsFile: String?

  @Option(
    name: .customLong("s3-profile"),
    help: ArgumentHelp(
      "A profile of that file, or else of ~/.aws/credentials. Defaults to AWS_PROFILE.", valueName: "name"))
  var profile: String?

  @Option(
    name: .customLong("s3-ca-file"),
    help: ArgumentHelp(
      "CA bundle that verifies the bucket's server, instead of the system's.", valueName: "file"),
    completion: .file())
  var caFile: String?

  package init() {}

  package var isGiven: Bool {
    [endpoint, region, addressing?.rawValue, credentialsFile, profile, caFile].contains { $0 != nil }
  }

  package func settings(url: String, passphraseFile: String?) throws -> ArchiveSettings {
    guard let passphraseFile else {
      throw ValidationError("an archive is always encrypted, so it needs --passphrase-file")
    }
    return ArchiveSettings(location: try location(url), passphrase: try Passphrase.read(from: passphraseFile))
  }

  package func location(_ url: String) throws -> StorageLocation {
    var location = StorageLocation(url: url)
    guard url.hasPrefix("s3://") else {
      if isGiven { throw ValidationError("the --s3 flags need a URL of the form s3://BUCKET/PREFIX") }
      return location
    }
    (location.endpoint, location.region) = (endpoint, region)
    location.caBundle = try caFile.map { try SmallFile.readText($0, limit: 1 << 20) }
    location.isVirtualHosted = addressing == .virtual ? true : nil
    try addCredentials(to: &location)
    return location
  }

  /// In the order of AWS's tools: flags, keys in the environment, and a profile or a file that the environment names.
  private func addCredentials(to location: inout StorageLocation) throws {
    func variable(_ name: String) -> String? {
      getenv(name).flatMap { $0[0] == 0 ? nil : String(cString: $0) }
    }
    if credentialsFile == nil, profile == nil { location.credentials = S3Credentials(variable: variable) }
    guard location.credentials == nil else { return }
    location.profile = profile ?? variable("AWS_PROFILE")
    let usual = location.profile == nil ? nil : HomeDirectory.expand("~/.aws/credentials")
    guard let path = credentialsFile ?? variable("AWS_SHARED_CREDENTIALS_FILE") ?? usual else { return }
    let file = CredentialsFile(try SmallFile.readText(path, limit: 1 << 16))
    // AWS_PROFILE may be set for other tools, and have nothing to do with the file of the flag.
    if credentialsFile != nil, profile == nil { location.profile = file.profile(suggested: location.profile) }
    do { location.credentials = try file.credentials(profile: location.profile) } catch {
      throw CommandFailure("\(path) \(error)", status: .usage)
    }
    // Links are not resolved, because a renewal may replace them.
    location.credentialsFile = path.hasPrefix("/") ? path : "\(Directories.absolute("."))/\(path)"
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
      "The moment to restore, with its time zone, as 2027-03-01T14:02+01:00 or as `date` prints it. Defaults to the latest.",
      valueName: "time"),
    transform: Self.moment)
  var to: Moment?

  @Option(
    help: ArgumentHelp(
      "One of those of `tern snapshot list`. Needed if several fit, or for that of a temporary copy.",
      valueName: "number"))
  var timeline: Int64?

  @Option(help: ArgumentHelp("With --to, the revision that a refusal has offered.", valueName: "number"))
  var revision: Int64?

  package init() {}

  package var isGiven: Bool { to != nil || timeline != nil || revision != nil }

  package func fetch(_ settings: ArchiveSettings) throws -> ArchiveFetch {
    try ArchiveFetch(settings, to: to, timeline: timeline, revision: revision)
  }

  /// This machine's zone in summer and winter, which gives an abbreviation such as CST the meaning that `date` had.
  private static var localZones: [String: String] {
    var zones: [String: String] = [:]
    tzset()
    for days in [270, 180, 90, 0] {
      var (seconds, parts, text) = (time(nil) - days * 86400, tm(), [UInt8](repeating: 0, count: 64))
      localtime_r(&seconds, &parts)
      let length = strftime(&text, text.count, "%Z %z", &parts)
      let words = String(decoding: text[..<length], as: UTF8.self).uppercased().split(separator: " ")
      // TZ=UTC+3 has that abbreviation too.
      if words.count == 2, words[0] != "UTC", words[0] != "GMT" { zones[String(words[0])] = String(words[1]) }
    }
    return zones
  }

  private static func moment(_ text: String) throws -> Moment {
    guard let moment = Moment(text, localZones: localZones) else {
      throw ValidationError(
        "expected a date, a time and a time zone, such as 2027-03-01T14:02+01:00 or 'Mon Mar 1 13:02:30 UTC 2027'. "
          + "For other forms and zones, use \"$(date -Iseconds -d '10 minutes ago')\"")
    }
    return moment
  }
}
