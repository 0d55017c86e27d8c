internal import Host
internal import MachineState

/// What `tern init` and `tern join` find on the machine.
struct SetupFacts: Sendable {
  var configuration: MachineConfiguration?
  var settings: ClusterSettings?
  var record: SetupRecord?
  /// The pins of the CAs that the machine trusts.
  var pins: [String] = []
  /// The paths of keys, data and enabled units of a cluster.
  var traces: [String] = []
}

/// Each step may be carried out again with the same result.
enum SetupStep: Sendable, Equatable {
  case checkMachine, record, requestKeys, requestCertificate, writeConfiguration, issueCertificates
  case restoreStore, startService, restartService, storeSettings, joinStore, becomeVoter, confirmMembership
  case awaitAPI, updateNodes, deleteOldMasters, createTokens, awaitNode, writeKubeconfig

  /// A member can start only when the store has added it, and be promoted only when it runs.
  static let admission: [SetupStep] = [.joinStore, .startService, .becomeVoter]

  /// Nil for a step that is of no interest to the user.
  var progress: String? {
    switch self {
    case .checkMachine: "Checking this machine"
    case .record: nil
    case .requestKeys: "Requesting the cluster's settings and keys"
    case .requestCertificate: "Requesting this node's certificate"
    case .writeConfiguration: "Writing the configuration"
    case .issueCertificates: "Issuing certificates"
    case .restoreStore: "Restoring the store"
    case .startService: "Starting \(MachineLayout.unit)"
    case .restartService: "Restarting \(MachineLayout.unit)"
    case .storeSettings: "Waiting for the store"
    case .joinStore: "Joining the store"
    case .becomeVoter: "Becoming a voter of the store"
    case .confirmMembership: "Checking that this machine is still a master"
    case .awaitAPI: "Waiting for the API server"
    case .updateNodes: "Updating the restored Nodes"
    case .deleteOldMasters: "Deleting the Nodes of the old masters"
    case .createTokens: "Creating the join tokens"
    case .awaitNode: "Waiting for the node to be ready"
    case .writeKubeconfig: "Writing a kubeconfig"
    }
  }
}

/// Decides which steps lead from what the machine has to what was asked for.
///
/// Invariant: on a machine with traces of a cluster, a plan only continues what was begun for that same cluster.
struct SetupPlan: Sendable {
  var operation: SetupRecord.Operation
  var configuration: MachineConfiguration
  /// Nil for a join.
  var settings: ClusterSettings?
  /// Empty except for a join.
  var pins: [String] = []
  var backupTime: String?

  func steps(from found: SetupFacts) throws(CommandFailure) -> [SetupStep] {
    guard let trace = found.traces.first else { return allSteps }
    guard let record = found.record else { return try stepsOnMember(found, trace: trace) }
    let begun = "`\(record.operation.command)` was interrupted on this machine"
    let remedy = "Run it again as it was, or undo it with `tern reset`."
    guard record.operation == operation else { throw CommandFailure("\(begun). \(remedy)") }
    guard !operation.isJoin || found.pins.isEmpty || found.pins.contains(where: pins.contains) else {
      throw CommandFailure("\(begun), for a cluster with another CA. \(remedy)")
    }
    guard record.backupTime == backupTime else {
      throw CommandFailure("\(begun), with another file. \(remedy)")
    }
    // The configuration is written after the settings and keys that come from elsewhere.
    guard let stored = found.configuration, operation == .joinNode || found.settings != nil else {
      return allSteps
    }
    // A master may take another name or address for as long as no member has them.
    let mayChange = operation == .joinMaster && record.memberID == nil
    var storedSettings = found.settings
    storedSettings?.masters = settings?.masters ?? []
    storedSettings?.recovery = settings?.recovery ?? 0
    storedSettings?.predecessors = settings?.predecessors ?? []
    guard stored == configuration || mayChange, operation.isJoin || storedSettings == settings else {
      throw CommandFailure("\(begun), with other flags. \(remedy)")
    }
    // The checks would find our own servers on their ports, and the token may have expired since.
    let done: [SetupStep] =
      [.checkMachine, .requestKeys] + (stored == configuration ? [.writeConfiguration] : [])
    return allSteps.filter { !done.contains($0) }
  }

  private var allSteps: [SetupStep] {
    let first: [SetupStep] = [.checkMachine, .record]
    let files: [SetupStep] = [.writeConfiguration, .issueCertificates]
    let start: [SetupStep] = [.startService, .storeSettings, .awaitAPI]
    let last: [SetupStep] = [.awaitNode, .writeKubeconfig]
    // The tokens come with the roles that a node's components need.
    return switch operation {
    case .create: [first, files, start, [.createTokens], last].flatMap(\.self)
    case .restore:
      [first, files, [.restoreStore], start, [.updateNodes, .deleteOldMasters, .createTokens], last]
        .flatMap(\.self)
    case .joinMaster: [first, [.requestKeys], files, SetupStep.admission, [.awaitAPI], last].flatMap(\.self)
    case .joinArbiter:
      // The node's token can be used again, so it comes first, and a mistake does not use up the other.
      [first, [.requestCertificate, .requestKeys], files, SetupStep.admission, [.awaitNode]].flatMap(\.self)
    case .joinNode: first + [.requestCertificate, .writeConfiguration, .startService, .awaitNode]
    }
  }

  private func stepsOnMember(_ found: SetupFacts, trace: String) throws(CommandFailure) -> [SetupStep] {
    guard let stored = found.configuration else {
      throw CommandFailure(
        "this machine belongs to a cluster of separate units: it has \(trace). Nothing was changed. "
          + "`tern adopt` brings that cluster under \(MachineLayout.unit).")
    }
    let present = "this machine is already the \(stored.kind) \(stored.name)"
    let remedy = "Nothing was changed. `tern reset` takes it out of its cluster."
    guard stored.address == configuration.address else {
      throw CommandFailure("\(present). `tern move` gives it another address, and keeps its data. \(remedy)")
    }
    guard operation.isJoin, stored == configuration else { throw CommandFailure("\(present). \(remedy)") }
    guard found.pins.contains(where: pins.contains) else {
      throw CommandFailure("\(present) of a cluster with another CA. \(remedy)")
    }
    // A node joins again to learn other servers, or after its certificate has expired.
    return switch operation {
    case .joinNode: [.requestCertificate, .restartService, .awaitNode]
    case .joinArbiter: [.requestCertificate, .restartService, .confirmMembership, .awaitNode]
    default: [.startService, .confirmMembership]
    }
  }
}
