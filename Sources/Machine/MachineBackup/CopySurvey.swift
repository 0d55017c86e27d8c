internal import Archive
internal import Glibc
internal import Host
internal import KubeObject
package import MachineMembership
package import MachineState
internal import MasterProcess
internal import ObjectStorage
internal import Primitives
internal import Snapshots

/// Finds the copies of the data that a master knows, and their revisions. It needs no quorum, and changes nothing.
///
/// A file that could be the best copy is verified and opened, because its name tells neither whether it is intact, nor
/// of which cluster and history it is. A reset keeps the snapshots of an earlier cluster, for example.
package struct CopySurvey: Sendable {
  private static let archiveTimeout = Duration.seconds(10)

  private let machine: Machine
  private let masters: MasterSurvey
  /// No file is opened after it.
  private let deadline: ContinuousClock.Instant?
  private var result: CopyComparison

  /// `past` is the revision of a state that has been chosen, so that only later copies matter.
  package static func take(
    _ machine: Machine, masters: MasterSurvey, past: Int64? = nil, within limit: Duration? = nil
  ) async -> CopyComparison {
    var survey = CopySurvey(
      machine: machine, masters: masters, deadline: limit.map { .now + $0 },
      result: CopyComparison(members: masters))
    let own = masters.ownProbe
    if past == nil, own?.content == nil, own?.isEmpty != true { await survey.measureOwnData() }
    let floor = max(past ?? 0, survey.result.best?.revision ?? 0)
    await survey.addArchive()
    await survey.addSavedBackup(above: floor)
    await survey.addSnapshots(above: floor)
    if floor == 0 { await survey.addOtherFiles() }
    // A member reports what it has applied. Without a quorum, its log can have more.
    if past == nil, own?.content != nil, survey.result.best?.master == nil { await survey.measureOwnData() }
    return survey.result
  }

  private mutating func measureOwnData() async {
    let (layout, name) = (machine.layout, machine.configuration.name)
    do {
      let saved = try await ScratchDirectory.with("comparison", on: layout) { scratch in
        let export = MemberExport(
          directory: layout.dataDirectory(ofMember: name), scratch: scratch + "/member")
        return try await BlockingThread.run { try export.save(to: scratch + "/snapshot") }
      }
      guard let saved, saved.status.keys > 0 else { return }
      if let problem = saved.logProblem { throw CommandFailure("its log cannot be read: \(problem)") }
      result.copies.removeAll { $0.master == name }
      result.copies.insert(StoreCopy(.member(name), revision: saved.status.revision), at: 0)
    } catch {
      result.doubts.append("The files of \(name)'s member could not be compared: \(Self.cause(error)).")
    }
  }

  // MARK: - The archive

  private mutating func addArchive() async {
    var title = "The archive"
    do {
      guard let location = try BackupSchedule(on: machine, as: .find()).localCopy()?.location else { return }
      title += " " + location.url
      let revision = try await Self.catalog(at: location).latestRevision()
      result.copies.append(StoreCopy(.archive(url: location.url), revision: revision))
    } catch {
      result.doubts.append("\(title) may have later writes, but could not be compared: \(Self.cause(error)).")
    }
  }

  /// A listing that is late is left behind, because nothing interrupts a system call on a mount that hangs.
  private static func catalog(at location: StorageLocation) async throws -> ArchiveCatalog {
    let (results, continuation) = AsyncThrowingStream.makeStream(of: ArchiveCatalog.self)
    let listing = Task {
      do { continuation.yield(try await ArchiveCatalog(listing: location.open())) } catch {
        continuation.finish(throwing: error)
      }
    }
    let timer = Task {
      try await Task.sleep(for: archiveTimeout)
      continuation.finish()
    }
    defer {
      listing.cancel()
      timer.cancel()
    }
    for try await catalog in results { return catalog }
    throw CommandFailure("it was not listed within \(archiveTimeout.components.seconds) s")
  }

  // MARK: - Files

  private mutating func addSavedBackup(above floor: Int64) async {
    let clusterID = ScheduledSnapshots(of: machine)?.history?.clusterID
    guard let saved = SavedBackup.read(machine.layout), saved.recovery == masters.settings.recovery else {
      return
    }
    var copy = StoreCopy(.file(saved.file, isEncrypted: saved.isEncrypted), revision: saved.revision)
    // It is listed all the same, because it may be the only copy.
    copy.isSuperseded = !saved.belongs(toCluster: clusterID)
    guard access(saved.file, F_OK) == 0 else {
      if saved.revision > floor, !copy.isSuperseded {
        result.defects.append("The backup \(saved.file), at revision \(saved.revision), is no longer there.")
      }
      return
    }
    if saved.isEncrypted || copy.isSuperseded || saved.revision <= floor { return result.copies.append(copy) }
    if let copy = await inspect(saved.file) { result.copies.append(copy) }
  }

  /// Adds the best one of the present history, and that of the earlier ones if its revision is higher.
  private mutating func addSnapshots(above floor: Int64) async {
    var hasSuperseded = false
    for file in ScheduledSnapshots(of: machine)?.files ?? [] {
      if file.isSuperseded, hasSuperseded || file.revision <= floor { continue }
      guard file.revision > floor else {
        return result.copies.append(StoreCopy(.file(file.path), revision: file.revision))
      }
      guard !isLate(for: file.path) else { return }
      guard var copy = await inspect(file.path) else { continue }
      if file.isSuperseded { copy.isSuperseded = true }
      guard copy.isSuperseded else { return result.copies.append(copy) }
      if !hasSuperseded { result.copies.append(copy) }
      hasSuperseded = true
    }
  }

  /// Those that an upgrade has saved and, as the last resort, those of earlier recoveries and resets.
  private mutating func addOtherFiles() async {
    func files(in directory: String, endingIn suffix: String) -> [String] {
      ((try? Directories.names(in: directory)) ?? []).filter { $0.hasSuffix(suffix) }.sorted().map {
        "\(directory)/\($0)"
      }
    }
    var paths = files(in: machine.layout.nodeDirectory + "/upgrade", endingIn: ".db")
    if result.best?.isSuperseded != false {
      paths += files(in: machine.layout.stateDirectory, endingIn: ".backup")
    }
    for path in paths where !result.copies.contains(where: { $0.title == path }) {
      guard !isLate(for: path) else { return }
      if let copy = await inspect(path) { result.copies.append(copy) }
    }
  }

  private mutating func isLate(for path: String) -> Bool {
    guard let deadline, deadline < .now else { return false }
    result.doubts.append("Time has run out before \(path). `tern recover --dry-run` compares all copies.")
    return true
  }

  /// Returns nil for an empty store, for another cluster's, and for a file that cannot be read.
  private mutating func inspect(_ path: String) async -> StoreCopy? {
    let present = masters.settings
    var isOpened = false
    do {
      return try await ScratchDirectory.with("comparison", on: machine.layout) { scratch in
        isOpened = true
        return try await Self.copy(in: path, of: present, scratch: scratch)
      }
    } catch  where isOpened && !Self.isOutOfSpace(error) {
      result.defects.append("\(path) cannot be used: \(Self.cause(error)).")
    } catch {
      result.doubts.append("\(path) could not be compared: \(Self.cause(error)).")
    }
    return nil
  }

  /// The layers that unpack a file have errors of their own types, and some pass on only the text.
  private static func isOutOfSpace(_ error: any Error) -> Bool {
    [ENOSPC, EDQUOT].contains { "\(error)".contains(errnoText($0)) }
  }

  private static func copy(in path: String, of present: ClusterSettings, scratch: String) async throws
    -> StoreCopy?
  {
    let snapshot = try await BackupSource.file(path, passphrase: nil).unpack(in: scratch).snapshot
    return try await BlockingThread.run {
      let contents = try SnapshotContents(path: snapshot, directory: scratch)
      // A snapshot from before `tern adopt` has no settings.
      let settings = try contents.value(of: SettingsStore.key).map(ClusterSettings.parse)
      guard contents.status.keys > 0, settings?.name ?? present.name == present.name else { return nil }
      return StoreCopy(
        .file(path), revision: contents.status.revision, isSuperseded: settings?.recovery != present.recovery)
    }
  }

  /// As a clause on one line.
  private static func cause(_ error: any Error) -> String {
    let text = error.explanation.split(separator: "\n").joined(separator: " ").escapingControlCharacters
    return text.hasSuffix(".") ? String(text.dropLast()) : text
  }
}

extension CopyComparison {
  /// The data of the members that run.
  package init(members survey: MasterSurvey) {
    self.init(survey.holders.map { StoreCopy(.member($0.name), revision: $0.content.revision) })
  }
}
