package import KubeObject

/// A device as its DRA driver has prepared it.
package struct PreparedDevice: Equatable, Sendable {
  package var pool: String
  package var name: String
  /// Empty unless kube-scheduler has allocated a share of the device (KEP-5075).
  package var shareID: String
  /// The claim's requests that the device belongs to. An empty list means all of them.
  package var requests: [String]
  package var cdiNames: [String]

  package init(pool: String, name: String, shareID: String = "", requests: [String], cdiNames: [String]) {
    self.pool = pool
    self.name = name
    self.shareID = shareID
    self.requests = requests
    self.cdiNames = cdiNames
  }
}

/// A ResourceClaim that drivers have prepared on this node, or may have.
package struct ClaimRecord: Equatable, Sendable {
  package var key: ObjectKey
  package var uid: String
  package var podUIDs: Set<String> = []
  /// By driver. A driver's list is empty until it has prepared the claim, and stays so if it reports no devices.
  package var devices: [String: [PreparedDevice]] = [:]
}
