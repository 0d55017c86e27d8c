internal import KubeObject
internal import PKI

/// The Lease `kube-system/apiserver-…` by which others know that a replica is there.
struct IdentityLease: Sendable {
  static let renewalSeconds = 10

  let name: String
  private let host: String
  private let holder: String

  /// - identity: what tells this replica from others and stays over its restarts; a host's name where each
  ///   has one.
  /// - run: a UUID, of this run of it.
  init(identity: String, host: String, run: String) {
    name = "apiserver-" + Self.base32(SHA256.hash(Array(identity.utf8)).prefix(16))
    self.host = host
    holder = "\(name)_\(run)"
  }

  /// The lease as it is to be written now. `names` are those of the serving certificate: no kubelet gets a
  /// certificate for one of them without an administrator's approval.
  func renewed(_ existing: JSONValue?, names: [String] = [], now: Timestamp) -> JSONValue {
    var lease =
      existing ?? [
        "apiVersion": "coordination.k8s.io/v1", "kind": "Lease",
        "metadata": ["name": .string(name), "namespace": "kube-system"],
      ]
    lease.set("metadata", "labels", "apiserver.kubernetes.io/identity", to: "kube-apiserver")
    lease.set("metadata", "labels", "kubernetes.io/hostname", to: .string(host))
    lease.set("metadata", "annotations", WellKnownKey.servingNames, to: .string(names.joined(separator: ",")))
    lease.set("spec", "holderIdentity", to: .string(holder))
    lease.set("spec", "leaseDurationSeconds", to: 3600)
    lease.set("spec", "renewTime", to: .string(now.microText))
    return lease
  }

  /// RFC 4648 §6, in lower case and without padding.
  private static func base32(_ bytes: some Sequence<UInt8>) -> String {
    let letters = Array("abcdefghijklmnopqrstuvwxyz234567".utf8)
    var text: [UInt8] = []
    var gathered: UInt32 = 0
    var bits: UInt32 = 0
    for byte in bytes {
      gathered = gathered << 8 | UInt32(byte)
      bits += 8
      while bits >= 5 {
        bits -= 5
        text.append(letters[Int(gathered >> bits & 31)])
      }
      gathered &= 31
    }
    if bits > 0 { text.append(letters[Int(gathered << (5 - bits) & 31)]) }
    return String(decoding: text, as: UTF8.self)
  }
}
