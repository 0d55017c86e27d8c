/// What one master knows of its folder.
struct FolderView: Sendable {
  var master: String
  /// Nil if the folder is missing.
  var files: [String: Result<Manifest, AddonProblem>]?
  /// The names that this machine has had in this folder. A new machine with an old one's name has none.
  var known: Set<String> = []
  /// Whether nothing has changed for long enough that an object which is moving between files has arrived.
  var isQuiet = true
  /// Each ends in a slash.
  var subfolders: Set<String> = []
  /// The subfolders that were mount points, and are none now. The empty name is the folder itself.
  var lostMounts: Set<String> = []

  /// The folder that has vanished with this file, in which case the file may not have been deleted.
  func vanishedFolder(of name: String) -> (name: String, problem: AddonProblem)? {
    let command = "run `tern addon remove \(name)`"
    if let mount = lostMounts.filter(name.hasPrefix).min() {
      return (mount, AddonProblem(message: "is no longer mounted; mount it, or \(command)"))
    }
    let empty = subfolders.filter { folder in
      name.hasPrefix(folder) && files?.keys.contains { $0.hasPrefix(folder) } == false
    }
    return empty.min().map {
      (
        $0,
        AddonProblem(message: "has lost all manifests; if that is meant, delete this folder, or \(command)")
      )
    }
  }
}

/// Decides how one master's folder changes the cluster's records.
///
/// A folder speaks only by its changes, so masters that disagree do not take turns. Invariant: no object is retired
/// while a file is broken, since it may have moved there.
struct PublicationPlan: Sendable {
  /// Those that retire nothing come first.
  private(set) var writes: [AddonRecord] = []
  private(set) var problems: [String: AddonProblem] = [:]
  /// The next `FolderView.known`.
  private(set) var known: Set<String> = []

  /// `masters` are the cluster's present ones.
  init(_ folder: FolderView, records: [AddonRecord], masters: [String]) {
    guard let files = folder.files else { return }
    known = Set(files.keys)
    let manifests = files.compactMapValues { try? $0.get() }
    let present = Set(manifests.values.flatMap(\.references))
    let gone = records.filter {
      files[$0.name] == nil && folder.known.contains($0.name) && $0.sources[folder.master] != nil
    }
    var retiring: [AddonRecord] = []
    for name in known.union(folder.known).sorted() {
      let old = records.first { $0.name == name } ?? AddonRecord(name: name)
      var new = old
      switch files[name] {
      case .failure(let problem): problems[name] = problem
      case .success(let manifest):
        let hasChanged = old.sources[folder.master] != manifest.digest
        let originals = gone.filter { Self.mayBeCopy(manifest, of: $0, isNew: old.entries.isEmpty) }
        let earlier = (hasChanged ? [old] : []) + originals
        problems[name] = Self.truncation(of: manifest, named: name, after: earlier, present: present)
        // The digest ignores the order of fields, which `Truncation` needs. Only one master keeps that current.
        let keeper = old.masters.first { masters.contains($0) }
        let isReordered = keeper == folder.master && old.packed != manifest.packed
        guard problems[name] == nil, hasChanged || isReordered || old.masters.isEmpty else { continue }
        new.sources[folder.master] = manifest.digest
        new.replace(with: manifest)
      case nil:
        guard old.sources[folder.master] != nil else { continue }
        known.insert(name)
        if !present.isSuperset(of: old.references), let vanished = folder.vanishedFolder(of: name) {
          problems[vanished.name] = vanished.problem
          continue
        }
        new.sources = old.sources.filter { $0.key != folder.master && masters.contains($0.key) }
        if new.sources.isEmpty { new.replace(with: nil) }
      }
      guard new != old else { continue }
      if files[name] != nil, Set(new.retired).isSubset(of: old.retired) {
        writes.append(new)
      } else {
        retiring.append(new)
      }
    }
    // A file that has taken over some objects of another may have been cut off before the rest.
    for record in retiring {
      guard let lost = record.retired.first(where: { !present.contains($0) }) else { continue }
      let retired = Set(record.retired)
      for (name, manifest) in manifests where !retired.isDisjoint(with: manifest.references) {
        guard let end = manifest.openEnd, end.isWithinLine, problems[name] == nil else { continue }
        problems[name] = Self.cutOff(at: end, before: lost.description)
      }
    }
    if problems.isEmpty, folder.isQuiet { writes += retiring }
  }

  /// Unrelated files can begin with the same Namespace, so one that is not new must also end within the record.
  private static func mayBeCopy(_ manifest: Manifest, of record: AddonRecord, isNew: Bool) -> Bool {
    guard manifest.entries.first?.reference == record.entries.first?.reference else { return false }
    let last = manifest.entries.last?.reference
    return isNew || record.entries.contains { $0.reference == last }
  }

  private static func truncation(
    of manifest: Manifest, named name: String, after earlier: [AddonRecord], present: Set<ObjectReference>
  ) -> AddonProblem? {
    guard let end = manifest.openEnd else { return nil }
    // JSON that is cut off does not parse, unless the cut falls between two values.
    if !end.isWithinLine, name.lowercased().hasSuffix(".json"),
      manifest.isOneList || earlier.allSatisfy({ $0.entries.count <= manifest.entries.count })
    {
      return nil
    }
    let losses = earlier.compactMap { Truncation.loss(from: $0.entries, to: manifest, present: present) }
    return losses.first.map { cutOff(at: end, before: $0) }
  }

  private static func cutOff(at end: Manifest.OpenEnd, before loss: String) -> AddonProblem {
    AddonProblem(
      line: end.line,
      message: "the file may be cut off, because it ends before \(loss); "
        + "if it is complete, make `\(Manifest.endMarker)` its last line")
  }
}
