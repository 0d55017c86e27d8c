internal import Addons
internal import Host

/// The add-ons of the cluster, and the folder of this master.
struct AddonFacts: Sendable {
  var master: String
  /// The mistakes in this master's files, each with its line.
  var problems: [String] = []
  var records: [AddonRecord] = []
  var unreadableRecord: String?
  /// Why the API has not listed the records.
  var failure: String?

  var findings: [Finding] {
    var findings: [Finding] = []
    func add(_ severity: Finding.Severity, _ problem: String, _ remedy: String) {
      findings.append(Finding(severity, "addons", problem.escapingControlCharacters, remedy: remedy))
    }
    if let unreadableRecord { add(.error, unreadableRecord, "Until it is deleted, no add-on is applied.") }
    if let failure { findings.append(.unchecked("addons", cause: failure.escapingControlCharacters)) }
    for problem in problems {
      add(
        .error, problem,
        "Correct the file. Until then what was applied stays, and this folder prunes nothing.")
    }
    for record in records {
      let masters = record.masters.listed
      for problem in record.problems {
        let remedy = problem.line == nil ? "" : "Correct the file on \(masters), or add what it needs. "
        add(
          problem.line == nil ? .warning : .error, problem.text(in: record.name),
          remedy + "Tern keeps trying.")
      }
      if let version = IngressAddon.outdatedVersion(in: record) {
        add(
          .warning,
          "\(record.name) has Traefik \(version), which lacks the security fixes of \(IngressAddon.version)",
          "Change its image to the one that `tern addon ingress --print` shows.")
      }
      if record.sources[master] != nil, !record.masters.isEmpty, !record.masters.contains(master) {
        add(
          .warning, "\(record.name) differs from the later file of \(masters), which is in force",
          "Copy that file here, or delete this one.")
      }
    }
    return records.isEmpty ? findings : findings.orPassed("addons", "no add-on has a problem")
  }
}
