import KubeObject
import MachineState
import MemberHealth
import Testing

@testable import MachineMaintenance
@testable import MachineMembership

/// Without a readiness, its member does not run.
private func probe(_ readiness: Readiness?) -> MemberProbe {
  var probe = MemberProbe(
    .init(name: "a", address: IPAddress("10.0.0.1")!), readiness == nil ? .stopped : .empty)
  probe.status = readiness.map { .init(id: 1, readiness: $0) }
  return probe
}

@Suite struct HandoverWaitTests {
  private var wait = HandoverWait()

  @Test mutating func `a master with a full disk is not waited for`() {
    wait.observe(probe(.diskFull), at: .zero)

    #expect(wait.warning == "its servers have not stopped, because its member is not ready: disk full")
  }

  @Test mutating func `a member that hangs is not waited for either`() {
    let silent = MemberProbe(probe(nil).master, .silent)
    for time in [Duration.zero, HandoverWait.patience] { wait.observe(silent, at: time) }

    #expect(wait.warning?.hasSuffix("it does not respond") == true)
  }

  @Test(arguments: [.noLeader, .starting, .logStalled, .applierStalled, nil] as [Readiness?])
  mutating func `a cause that may pass must last without a break`(cause: Readiness?) {
    let warnings = [(0, cause), (10, .ready), (11, cause), (25, cause), (26, cause)].map { time, readiness in
      wait.observe(probe(readiness), at: .seconds(time))
      return wait.warning != nil
    }

    #expect(warnings == [false, false, false, false, true])
  }
}
