package import PlantedBugs

extension SimulationOptions {
  /// Keeps the search for a planted bug short: the run gets the administrator that the bug needs, and no other.
  package mutating func focus(on bug: PlantedBug) {
    faults.subtract(Fault.administrative)
    switch bug {
    case .removalIgnoresQuorum, .learnerCountsInQuorum: faults.insert(.membership)
    case .rejoinsUnderVotedID: faults.formUnion([.membership, .loseData])
    case .levelRaisedEarly: faults.insert(.upgrade)
    case .nestedTxnSkipsPermission, .previousSkipsPermission, .readSkipsPermission, .authorizesBeforeConfirm,
      .watchOutlivesRevocation, .checkpointForgetsAuth:
      faults.insert(.authentication)
    default: break
    }
  }
}
