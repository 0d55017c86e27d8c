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
        let earlier = (hasChanged ? [old] : []) + gone.filter { Self.mayBeCopy(manifest, of: $0) }
        problems[name] = Self.truncation(of: manifest, named: name, after: earlier, present: present)
        // The digest ignores the order of fields, which `Truncation` needs. Only one master keeps that current.
        let keeper = old.masters.first { masters.contains($0) }
        let isReordered = keeper == folder.master && old.packed != manifest.packed
        guard problems[name] == nil, hasChanged || isReordered || old.masters.isEmpty else { continue }
        if let line = manifest.unfinishedLine, !Set(old.references).isSubset(of: manifest.references) {
          problems[name] = Self.cutOff(at: line)
          continue
        }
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
    // A copy under a new name has no earlier content to compare with, but has the first objects of the old file.
    let leaving = Set(retiring.map(\.retired).filter { !present.isSuperset(of: $0) }.joined())
    for (name, manifest) in manifests where !leaving.isDisjoint(with: manifest.references) {
      if let line = manifest.unfinishedLine, problems[name] == nil { problems[name] = Self.cutOff(at: line) }
    }
    if problems.isEmpty, folder.isQuiet { writes += retiring }
  }

  private static func mayBeCopy(_ manifest: Manifest, of record: AddonRecord) -> Bool {
    manifest.references.first == record.entries.first?.reference
      && record.entries.contains { $0.reference == manifest.references.last }
  }

  private static func truncation(
    of manifest: Manifest, named name: String, after earlier: [AddonRecord], present: Set<ObjectReference>
  ) -> AddonProblem? {
    // JSON that is cut off does not parse.
    guard let line = manifest.unconfirmedLine, !name.lowercased().hasSuffix(".json") else { return nil }
    for record in earlier where !record.entries.isEmpty {
      let entries = Manifest.unpack(manifest.packed) ?? []
      guard let loss = Truncation.loss(from: record.entries, to: entries, present: present) else { continue }
      return AddonProblem(
        line: line,
        message: "the file may be cut off, because it ends before \(loss); "
          + "if it is complete, make `\(Manifest.endMarker)` its last line")
    }
    return nil
  }

  private static func cutOff(at line: Int) -> AddonProblem {
    AddonProblem(
      line: line,
      message: "the file has lost objects, and ends within this line; if it is complete, add a line break")
  }
}
