/// What one master knows of its folder.
struct FolderView: Sendable {
  var master: String
  /// Nil if the folder is missing.
  var files: [String: Result<Manifest, AddonProblem>]?
  /// The names that this machine has had in this folder. A new machine with an old one's name has none.
  var known: Set<String> = []
  /// Whether nothing has changed for long enough that an object which is moving between files has arrived.
  var isQuiet = true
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
    var retiring: [AddonRecord] = []
    for name in known.union(folder.known).sorted() {
      let old = records.first { $0.name == name } ?? AddonRecord(name: name)
      var new = old
      switch files[name] {
      case .failure(let problem): problems[name] = problem
      case .success(let manifest):
        guard old.sources[folder.master] != manifest.digest || old.masters.isEmpty else { continue }
        if let line = manifest.unfinishedLine, !Set(old.references).isSubset(of: manifest.references) {
          problems[name] = Self.cutOff(at: line)
          continue
        }
        new.sources[folder.master] = manifest.digest
        new.replace(with: manifest)
      case nil:
        guard old.sources[folder.master] != nil else { continue }
        known.insert(name)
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
    let manifests = files.compactMapValues { try? $0.get() }
    let present = Set(manifests.values.flatMap(\.references))
    let leaving = Set(retiring.map(\.retired).filter { !present.isSuperset(of: $0) }.joined())
    for (name, manifest) in manifests where !leaving.isDisjoint(with: manifest.references) {
      if let line = manifest.unfinishedLine { problems[name] = Self.cutOff(at: line) }
    }
    if problems.isEmpty, folder.isQuiet { writes += retiring }
  }

  private static func cutOff(at line: Int) -> AddonProblem {
    AddonProblem(
      line: line,
      message: "the file has lost objects, and ends within this line; if it is complete, add a line break")
  }
}
