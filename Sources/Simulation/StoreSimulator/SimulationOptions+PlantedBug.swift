package import PlantedBugs

extension SimulationOptions {
  /// Keeps the search for a planted bug short: the run gets the administrator that the bug needs, and no other.
  package mutating func focus(on bug: PlantedBug) {
    faults.subtract(Fault.separate)
    seeksEqualWrites = false
    switch bug {
    case .removalIgnoresQuorum, .learnerCountsInQuorum: faults.insert(.membership)
    case .rejoinsUnderVotedID: faults.formUnion([.membership, .loseData])
    case .levelRaisedEarly: faults.insert(.upgrade)
    case .nestedTxnSkipsPermission, .previousSkipsPermission, .readSkipsPermission, .authorizesBeforeConfirm,
      .watchOutlivesRevocation, .checkpointForgetsAuth:
      faults.insert(.authentication)
    case .ignoresPartialFrames: isolate(.largeValues)
    case .controlQueuesBehindData: isolate(.fullLinks)
    case .retryCancelsRead, .retryCancelsRenewal: isolate(.longRoundTrips)
    case .retryCancelsElection, .stepsDownForEqualDisks, .withdrawsForEqualDisks: isolate(.slowDisks)
    default: break
    }
  }

  /// Leaves only the check of progress under this condition.
  package mutating func isolate(_ condition: Slowness) {
    (faults, slowness) = ([.slowness], condition)
    (seconds, clients, watchers) = (0, 0, 0)
  }
}
