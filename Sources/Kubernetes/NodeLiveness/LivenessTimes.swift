internal import FailureDetection

/// The default times by which a node is judged. The more a wrong verdict costs, the later it comes.
package enum LivenessTimes {
  // MARK: Pings

  /// The silence after which a neighbor reports a node as avoided.
  package static let avoid = FailureDetector.Bounds().minimum
  /// How long a node gets responses from its accuser before it refutes the report. After a mere pause, the accuser
  /// withdraws the report sooner.
  package static let refutation = Duration.seconds(1)
  /// The least time between the reports `avoided` and `lost`. After an outage of the whole network, the last node to
  /// return gets this long, although it was silent all the time.
  package static let minimumAvoidance = Duration.milliseconds(1500)
  /// The silence after which a neighbor reports a node as lost.
  package static let cut = FailureDetector.Bounds().cut
  /// The time between the pings of a lost node that has become unreachable.
  static let absentPing = Duration.seconds(1)

  // MARK: The Lease

  /// The time between the renewals of a kubelet whose Node is labeled as silent.
  package static let urgentRenewal = Duration.milliseconds(400)
  /// How long the Lease of a labeled Node must stay the same before the node can be lost.
  package static let leaseSilence = Duration.seconds(1)
  /// The same once it has been renewed under the label. It covers upstream's kubelet, which renews every 10 s.
  package static let leaseSilenceAfterRenewal = Duration.seconds(15)
  /// Upstream's duration. A kubelet renews four times in it.
  package static let lease = Duration.seconds(40)
  /// Upstream's time without a renewal after which a node is not ready.
  package static let notReady = Duration.seconds(50)

  // MARK: Eviction

  /// How long a node is lost before the pods that can run elsewhere are evicted.
  package static let earlyEviction = Duration.seconds(30)
  /// Upstream's time for which all other pods stay on a node that is not ready.
  package static let toleration = Duration.seconds(300)
}
