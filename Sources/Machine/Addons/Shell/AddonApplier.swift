internal import Host
package import KubeClient
package import KubeObject
internal import KubeSchema
internal import Logging
package import MachineState

/// Makes the cluster's objects follow the records of all add-ons.
///
/// Only the master of the active controller manager does so, which saves an election. Two may overlap for a pass, so
/// each deletion is preceded by a fresh look at the records, and names the object's version.
package struct AddonApplier: Sendable {
  private static let driftInterval = Duration.seconds(30)
  private static let maxProblems = 10
  private static let metadataOnly =
    "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1,application/json"

  private let machine: Machine
  /// By path, what was applied and the version that resulted. An object that still has it needs no write.
  private var applied: [String: (digest: String, resourceVersion: String)] = [:]
  private var digests: [String: String] = [:]
  private var changedAt = Duration.zero
  private var writtenAt = Duration.zero
  private var logged: Set<String> = []

  package init(_ machine: Machine) { self.machine = machine }

  /// Returns the time until the next pass, unless a record changes first.
  package mutating func pass(over secrets: [JSONValue], _ client: KubeClient) async throws -> Duration {
    guard try await isInCharge(client) else { return Self.driftInterval }
    let records = try secrets.map(AddonStore.record)
    if Self.digests(of: records) != digests {
      (digests, changedAt) = (Self.digests(of: records), Clocks.uptime)
    }
    // A master writes the records of one change one by one, and a new CRD takes a moment to be served.
    let isSettled = Clocks.uptime - changedAt >= .seconds(2)
    let discovery = Discovery(try await client.discoveryDocuments())
    let plan = ApplicationPlan(records, discovery: discovery)
    var problems = try await apply(plan, client)
    guard isSettled else { return .seconds(2) }
    var results: [AddonRecord] = []
    for var record in records {
      (record.appliedDigest, record.problems) = (record.digest, problems[record.name] ?? [])
      // A file that was cut off within an object usually has that one refused.
      let due =
        record.problems.isEmpty ? Set(record.retired) : await replacedServices(of: record.name, plan, client)
      await prune(due, of: &record, among: records, plan, discovery, client)
      record.problems = Array(record.problems.prefix(Self.maxProblems))
      problems[record.name] = record.problems
      results.append(record)
    }
    // Pruning stops when any record changes, so none is written before this.
    for (old, record) in zip(records, results) {
      // Messages that differ each time must not make each pass cause the next.
      var comparable = record
      if record.problems.map(\.line) == old.problems.map(\.line),
        Clocks.uptime - writtenAt < Self.driftInterval
      {
        comparable.problems = old.problems
      }
      guard comparable != old else { continue }
      try await AddonStore(client).write(record)
      writtenAt = Clocks.uptime
    }
    let texts = Set(problems.flatMap { name, list in list.map { $0.text(in: name) } })
    for text in texts.subtracting(logged).sorted() { machine.logger.warning("add-on \(text)") }
    logged = texts
    return texts.isEmpty ? Self.driftInterval : min(Clocks.uptime - changedAt, Self.driftInterval)
  }

  /// Returns the problems of each add-on.
  private mutating func apply(_ plan: ApplicationPlan, _ client: KubeClient) async throws -> [String:
    [AddonProblem]]
  {
    var problems = plan.problems
    for (addon, name) in plan.namespaces {
      do throws(APIStatus) {
        let path = RequestText.path(.namespaces, namespace: "", name: name)
        guard try await Self.get(path, client) == nil else { continue }
        try await Self.apply(
          ["apiVersion": "v1", "kind": "Namespace", "metadata": ["name": .string(name)]], at: path, client)
      } catch {
        problems[addon, default: []].append(
          AddonProblem(message: "cannot create the namespace \(name): \(error.message.prefix(500))"))
      }
    }
    let before = exchange(&applied, with: [:])
    for (addon, entry, path) in plan.applies {
      let digest = digests[addon] ?? ""
      do throws(APIStatus) {
        let known = before[path].flatMap { $0.digest == digest ? $0.resourceVersion : nil }
        applied[path] = (digest, try await Self.apply(entry.object, at: path, unlessAt: known, client))
      } catch {
        try Task.checkCancellation()
        let message = ApplicationPlan.explanation(of: error, for: entry.reference)
        problems[addon, default: []].append(AddonProblem(line: entry.line, message: message))
      }
    }
    return problems
  }

  /// Returns the retired Services whose node ports or addresses are all that a refused Service lacks, as after a rename.
  ///
  /// They must go before their successor can come. A dry run shows first that nothing else is wrong with it.
  private func replacedServices(of addon: String, _ plan: ApplicationPlan, _ client: KubeClient) async -> Set<
    ObjectReference
  > {
    var retired: [ObjectReference: JSONValue] = [:]
    for case (addon, let reference, let path?) in plan.prunes where reference.isService {
      if let live = try? await Self.get(path, client), ApplicationPlan.mayPrune(live) {
        retired[reference] = live
      }
    }
    let held = ServiceAllocations(of: Array(retired.values))
    var replaced: Set<ObjectReference> = []
    for (_, entry, path) in plan.applies where applied[path] == nil && held.areWanted(by: entry.object) {
      guard (try? await Self.apply(held.removed(from: entry.object), at: path, isDryRun: true, client)) != nil
      else { continue }
      replaced.formUnion(retired.filter { ServiceAllocations(of: [$1]).areWanted(by: entry.object) }.keys)
    }
    return replaced
  }

  private static func digests(of records: [AddonRecord]) -> [String: String] {
    Dictionary(records.map { ($0.name, $0.digest) }) { first, _ in first }
  }

  /// If the Lease names no master, as without leader election, all are.
  private func isInCharge(_ client: KubeClient) async throws -> Bool {
    let path = RequestText.path(.leases, namespace: "kube-system", name: "kube-controller-manager")
    let holder = try await Self.get(path, client)?.string(at: "spec", "holderIdentity") ?? ""
    let leader = try ClusterSettings.load(machine.layout).masters.first { holder.hasPrefix($0.name + "_") }
    return leader == nil || leader?.name == machine.configuration.name
  }

  /// Returns nil if there is no such object.
  static func get(_ path: String, accept: String = "application/json", _ client: KubeClient)
    async throws(APIStatus) -> JSONValue?
  {
    do { return try await client.raw("GET", path, accept: accept).json() } catch {
      guard error.code == 404 else { throw error }
      return nil
    }
  }

  /// Returns the object's resource version.
  @discardableResult
  private static func apply(
    _ object: JSONValue, at path: String, unlessAt version: String? = nil, isDryRun: Bool = false,
    _ client: KubeClient
  )
    async throws(APIStatus) -> String
  {
    if let version, try await get(path, accept: metadataOnly, client)?.resourceVersion == version {
      return version
    }
    do {
      return try await client.raw(
        "PATCH", path,
        query: [
          ("fieldManager", ApplicationPlan.fieldManager), ("force", "true"), ("fieldValidation", "Strict"),
        ] + (isDryRun ? [("dryRun", "All")] : []),
        body: ApplyConfiguration.of(object).encoded(), contentType: PatchType.apply.rawValue
      ).json().resourceVersion
    } catch {
      let reduced = ApplyConfiguration.withoutNulls(
        at: Set(error.details?.causes.map(\.field) ?? []), in: object)
      guard reduced != object else { throw error }
      return try await apply(reduced, at: path, isDryRun: isDryRun, client)
    }
  }

  private func prune(
    _ due: Set<ObjectReference>, of record: inout AddonRecord, among records: [AddonRecord],
    _ plan: ApplicationPlan,
    _ discovery: Discovery,
    _ client: KubeClient
  ) async {
    record.retired.removeAll(where: due.contains)
    for (addon, reference, path) in plan.prunes where addon == record.name && due.contains(reference) {
      do {
        guard let path else { throw CommandFailure("the server of its kind does not respond") }
        guard let live = try await Self.get(path, client) else { continue }
        guard ApplicationPlan.mayPrune(live) else {
          machine.logger.notice("\(reference) has left the add-on \(addon), and is kept")
          continue
        }
        if reference.isCRD { try await Self.checkUnused(live, discovery, client) }
        guard try await AddonStore(client).isCurrent(records) else {
          throw CommandFailure("the add-ons are changing")
        }
        var options = DeleteOptions(propagation: .background, uid: live.uid)
        options.resourceVersion = live.resourceVersion
        _ = try await client.raw("DELETE", path, body: options.json.encoded())
        machine.logger.notice("pruned \(reference), which has left the add-on \(addon)")
      } catch {
        record.retired.append(reference)
        record.problems.append(
          AddonProblem(message: "\(reference) is not pruned yet: \(error.explanation.prefix(500))"))
      }
    }
  }

  private static func checkUnused(_ crd: JSONValue, _ discovery: Discovery, _ client: KubeClient) async throws
  {
    guard
      let served = discovery.preferred.first(where: {
        "\($0.resource.resource).\($0.resource.group)" == crd.name
      }),
      try await client.raw("GET", RequestText.path(served.resource, namespace: ""), query: [("limit", "1")])
        .json()
        .array(at: "items").isEmpty
    else { throw CommandFailure("its objects would go with it. Delete them, or the CRD") }
  }
}
