internal import StoreConfiguration

extension Timing {
  /// The longest round trip that the peers' connections allow for. No leader lasts beyond one of an election
  /// timeout, and etcd's default for that is a second.
  var longestRoundTrip: Duration { max(.seconds(1), longestElectionTimeout) }
}
