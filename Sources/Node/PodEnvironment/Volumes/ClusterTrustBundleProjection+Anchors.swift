internal import ControllerRuntime
internal import KubeObject
internal import KubeSchema
internal import KubeTypes
internal import PKI

/// The CAs that a projected volume takes from ClusterTrustBundles (KEP-3257).
extension ClusterTrustBundleProjection {
  /// Upstream's kubelet watches all bundles. This selects the named one, or those of the signer.
  var subscription: Subscription {
    if let name { return Subscription(ClusterTrustBundle.self, ObjectKey(namespace: "", name: name)) }
    return Subscription(
      ClusterTrustBundle.self, namespace: "", where: "spec.signerName", is: signerName ?? "")
  }

  /// PEM without comments or duplicates. It is sorted, so that the file changes only with its set of CAs.
  func anchors(in cache: SourceCache) throws(PodEnvironmentError) -> [UInt8] {
    let anchors = try bundles(in: cache).flatMap { PEM.blocks($0.spec.trustBundle.utf8).map(\.der) }
    return Set(anchors).sorted { $0.lexicographicallyPrecedes($1) }.flatMap {
      PEM.encode("CERTIFICATE", $0).utf8
    }
  }

  private func bundles(in cache: SourceCache) throws(PodEnvironmentError) -> [ClusterTrustBundle] {
    if let name {
      let key = ObjectKey(namespace: "", name: name)
      return try cache.get(ClusterTrustBundle.self, key, isOptional: self.optional).map { [$0] } ?? []
    }
    // No selector matches nothing, and an empty one everything.
    guard let signerName, let selector = try? LabelSelector(labelSelector) else {
      throw PodEnvironmentError(
        "a clusterTrustBundle source needs a name, or a signerName and a valid labelSelector")
    }
    let bundles = try cache.objects(of: subscription, "the ClusterTrustBundles of signer \(signerName)")
      .values.map { ClusterTrustBundle($0) }.filter { selector.matches($0.labels) }
    guard !bundles.isEmpty || self.optional == true else {
      throw PodEnvironmentError(
        "combination of signerName and labelSelector matched zero ClusterTrustBundles", awaitsWatch: true)
    }
    return bundles
  }
}
