import StoreAdministration
import StoreConfiguration

/// Tells the configured cluster from another store that has one of its addresses, as Debian's etcd has port 2379.
///
/// The cluster's ID would not do, because a restore changes it. Names alone would not either, because every copy of
/// the example has a, b and c. Members are added, removed and moved before the file says so. So of the members that
/// both the file and the store name, most must have their peer address or their client address.
struct ExpectedMembers {
  let members: [MemberConfiguration]
  /// Whether the store has shown a certificate of the configured CA, which settles it.
  let isVerified: Bool

  func match(_ store: StoreIdentity) -> Bool {
    guard !isVerified else { return true }
    // A member that is starting, or that wants a user, lists nobody.
    guard !store.memberURLs.isEmpty else { return store.product != .etcd }
    let common = members.filter { store.memberURLs[$0.name] != nil }
    let unmoved = common.count { member in
      let listed = store.memberURLs[member.name, default: []].compactMap { MemberURL($0)?.address }
      return (member.peerURLs + member.clientURLs).contains { listed.contains($0.address) }
    }
    return unmoved * 2 > common.count
  }
}
