import FailureDetection
import NodeLiveness
import Supervision
import Testing

@Suite struct LivenessTimesTests {
  private typealias Times = LivenessTimes

  @Test func `the more a wrong verdict costs, the later it comes`() {
    let restartOfHungRole = ChildOptions.usualHangTimeout
    let orders = [
      [Times.avoid, Times.refutation, Times.cut, restartOfHungRole, Times.notReady, Times.toleration],
      [Times.cut, Times.leaseSilenceAfterRenewal, Times.earlyEviction, Times.toleration],
      // A live kubelet gets two tries, and waiting for them does not delay the cut.
      [Times.urgentRenewal * 2, Times.leaseSilence, Times.minimumAvoidance, Times.cut],
      [Times.lease / 4, Times.leaseSilenceAfterRenewal, Times.lease, Times.notReady],
      [Times.avoid, ServerTimes.settling, ServerTimes.unfit, ServerTimes.cut, ServerTimes.drain],
      [
        ServerTimes.drain, ServerTimes.sharedCause.timeout, ServerTimes.sharedCause.memory, restartOfHungRole,
      ],
    ]

    for order in orders { #expect(zip(order, order.dropFirst()).allSatisfy(<), "\(order)") }
  }
}
