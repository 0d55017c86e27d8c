internal import KubeObject

/// A copy of admin.conf, to which its user may have added contexts and other clusters.
enum KubeconfigCopy {
  /// Returns the copy with the certificate and the CAs of `source`, or nil if there is nothing to change.
  ///
  /// A renewal keeps the administrator's key, so the key marks the entries that are ours. It also shows that the user
  /// is an administrator already. The values are replaced as text, so the user's comments and layout stay.
  static func renewing(_ copy: [UInt8], from source: [UInt8]) -> [UInt8]? {
    guard let present = try? YAML.parse(copy), let wanted = try? YAML.parse(source),
      let admin = wanted.array(at: "users").first?["user"], let key = admin["client-key-data"],
      let cluster = wanted.array(at: "clusters").first?["cluster"]
    else { return nil }
    let users = present.array(at: "users").filter { $0["user"]?["client-key-data"] == key }
    let userNames = Set(users.map { $0.string(at: "name") })
    let clusterNames = Set(
      present.array(at: "contexts").filter { userNames.contains($0.string(at: "context", "user")) }
        .map { $0.string(at: "context", "cluster") })
    let clusters = present.array(at: "clusters").filter { clusterNames.contains($0.string(at: "name")) }
    let (certificate, bundle) = ("client-certificate-data", "certificate-authority-data")
    let changes = [
      (users.first?.string(at: "user", certificate), admin.string(at: certificate)),
      (clusters.first?.string(at: "cluster", bundle), cluster.string(at: bundle)),
    ]
    var renewed = copy
    for case (let old?, let new) in changes where old.utf8.count >= minimumLength && !new.isEmpty {
      renewed.replace(old.utf8, with: new.utf8)
    }
    return renewed == copy ? nil : renewed
  }

  /// No certificate is shorter, and a shorter value could also stand elsewhere in the file.
  private static let minimumLength = 256
}
