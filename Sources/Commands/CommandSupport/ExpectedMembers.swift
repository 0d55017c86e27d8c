import StoreConfiguration

/// Tells the configured cluster from another store that has one of its addresses, as Debian's etcd has port 2379.
struct ExpectedMembers {
  let members: [MemberConfiguration]
  /// False for the built-in example, which the user has not chosen. A store must then resemble it more closely.
  let areFromFile: Bool

  /// - Parameter peerURLs: The members that the store lists, by name. One that lists none may be starting.
  func match(_ peerURLs: [String: [String]]) -> Bool {
    guard !peerURLs.isEmpty else { return true }
    // Members are added, removed and moved before the file says so, and a restore changes the cluster's ID.
    guard !areFromFile else { return members.contains { peerURLs[$0.name] != nil } }
    return members.count { peerURLs[$0.name]?.contains($0.peerURL) == true } * 2
      > min(members.count, peerURLs.count)
  }
}
