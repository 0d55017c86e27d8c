internal import Bytes
package import KubeObject

/// One term of an elected component: a Lease, its holder and its count of transitions.
///
/// The leader sends it with each write, and the API server applies the write only while the Lease still says
/// the same. It is a fencing token (Kleppmann, "How to do distributed locking", 2016).
package struct LeaseFence: Hashable, Sendable {
  package static let header = "tern-fence"
  /// The reason of the Status that refuses a write.
  package static let refusalReason = "LeaseLost"
  private static let maxHeaderBytes = 4096

  package let lease: ObjectKey
  /// A Lease that is created again counts its transitions from 0. Also, a client cannot guess the UID.
  private let uid: String
  private let term: Int64
  private let holder: String

  /// The term that a Lease is in.
  package init(of object: JSONValue) {
    lease = ObjectKey(namespace: object.namespace, name: object.name)
    uid = object.uid
    term = object.at("spec", "leaseTransitions")?.int64 ?? 0
    holder = object.string(at: "spec", "holderIdentity")
  }

  /// Throws 400.
  package init(header text: String) throws(APIStatus) {
    let fields = text.utf8.count <= Self.maxHeaderBytes ? text.utf8.split(separator: UInt8(ascii: " ")) : []
    let words = fields.map { String(decoding: $0, as: UTF8.self) }
    guard words.count == 5, NameRules.dnsLabel(words[0]).isEmpty, NameRules.dnsSubdomain(words[1]).isEmpty,
      let term = Int64(words[3]), let holder = Base64.decode(words[4].utf8), !holder.isEmpty
    else {
      throw APIStatus.badRequest(
        "the header Tern-Fence must have a Lease's namespace, name, UID, leaseTransitions and holderIdentity "
          + "in base64, separated by spaces")
    }
    lease = ObjectKey(namespace: words[0], name: words[1])
    uid = words[2]
    self.term = term
    self.holder = String(decoding: holder, as: UTF8.self)
  }

  /// The holder is in base64, because it may have characters that a header may not.
  package var headerValue: String {
    "\(lease.namespace) \(lease.name) \(uid) \(term) \(Base64.encode(holder.utf8))"
  }

  /// It is no Conflict, which clients answer by trying again. It says nothing but what the request said, so it
  /// is the same whether the Lease has another holder or does not exist.
  package var refusal: APIStatus {
    APIStatus(
      code: 412, reason: Self.refusalReason,
      message: "the write was refused, because \(holder) does not hold the Lease \(lease) in term \(term); "
        + "it must stop writing until it is elected again")
  }
}
