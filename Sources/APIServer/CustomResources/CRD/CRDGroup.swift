package import KubeObject

/// The CRDs of one API group, the names that each holds, and those whose status may be out of date.
///
/// A change costs the same however many CRDs there are: besides its own CRD, it concerns only those that wait for a
/// name that it takes or releases.
package struct CRDGroup: Sendable {
  enum Name: Hashable, Sendable {
    case resource(ExactText)
    case kind(ExactText)

    static func all(in names: JSONValue) -> Set<Name> {
      let resources =
        [names.string(at: "plural"), names.string(at: "singular")] + names.strings(at: "shortNames")
      let kinds = [names.string(at: "kind"), names.string(at: "listKind")]
      return Set(resources.filter { !$0.isEmpty }.map { Name.resource(ExactText($0)) })
        .union(kinds.filter { !$0.isEmpty }.map { Name.kind(ExactText($0)) })
    }
  }

  private struct Entry {
    let object: JSONValue
    /// The names that our own write has accepted. They are held until the watch reaches that revision.
    var written: (names: Set<Name>, revision: Int64)?

    var revision: Int64 { Int64(object.resourceVersion) ?? 0 }
    var accepted: Set<Name> { Name.all(in: object.value(at: "status", "acceptedNames")) }
    var held: Set<Name> { accepted.union(written?.names ?? []) }
    var wanted: Set<Name> { Name.all(in: object.value(at: "spec", "names")) }
  }

  /// Invariant: `holders` and `claimants` have exactly the `held` and the `wanted` names of `entries`.
  private var entries: [String: Entry] = [:]
  private var holders: [Name: Set<String>] = [:]
  private var claimants: [Name: Set<String>] = [:]
  private var due: Set<String> = []

  package init() {}

  package var isEmpty: Bool { entries.isEmpty }

  /// Takes a CRD from the watch, or nil if it was deleted.
  package mutating func observe(_ name: String, _ object: JSONValue?) {
    guard let object else { return set(name, nil) }
    var entry = Entry(object: object)
    if let written = entries[name]?.written, written.revision > entry.revision { entry.written = written }
    set(name, entry)
    due.insert(name)
  }

  /// Takes the result of a write of the status.
  package mutating func recordWrite(_ result: JSONValue) {
    let written = Entry(object: result)
    hold(written.accepted, for: result.name, until: written.revision)
  }

  /// The write may have taken effect, so its names are held, and the CRD is due again.
  package mutating func recordFailedWrite(_ attempted: JSONValue) {
    let written = Entry(object: attempted)
    hold(written.accepted, for: attempted.name, until: written.revision + 1)
    due.insert(attempted.name)
  }

  /// In the order in which they were stored, so that all API servers give a disputed name to the same CRD.
  package mutating func takeDue() -> [JSONValue] {
    exchange(&due, with: []).compactMap { entries[$0] }.sorted { $0.revision < $1.revision }.map(\.object)
  }

  func isFree(_ name: Name, for crd: String) -> Bool { holders[name]?.allSatisfy { $0 == crd } ?? true }

  private mutating func hold(_ names: Set<Name>, for crd: String, until revision: Int64) {
    guard var entry = entries[crd] else { return }
    entry.written = revision > entry.revision ? (names, revision) : nil
    set(crd, entry)
  }

  private mutating func set(_ crd: String, _ new: Entry?) {
    let old = exchange(&entries[crd], with: new)
    for name in (old?.wanted ?? []).symmetricDifference(new?.wanted ?? []) {
      Self.toggle(crd, in: &claimants[name])
    }
    for name in (old?.held ?? []).symmetricDifference(new?.held ?? []) {
      Self.toggle(crd, in: &holders[name])
      for other in claimants[name] ?? [] where other != crd { due.insert(other) }
    }
  }

  private static func toggle(_ crd: String, in slot: inout Set<String>?) {
    var crds = slot.take() ?? []
    if crds.remove(crd) == nil { crds.insert(crd) }
    if !crds.isEmpty { slot = crds }
  }
}
