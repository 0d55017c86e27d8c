import KubeObject

/// What the store says about the address.
struct AddressRecord: Equatable, Sendable {
  /// The revision of the last change, or 0 if the key does not exist.
  var revision: Int64
  /// The holder's own address on the link.
  var holder: IPAddress?
}
