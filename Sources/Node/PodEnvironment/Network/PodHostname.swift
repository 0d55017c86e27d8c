package import KubeTypes

/// The names that a pod has for itself.
package struct PodHostname: Equatable, Sendable {
  package let name: String
  /// Nil for a pod without a subdomain.
  let fullName: String?
  private let isFullInKernel: Bool

  package init(of pod: Pod, clusterDomain: String) {
    let spec = pod.spec
    var name = Substring(spec.hostnameOverride ?? (spec.hostname.isEmpty ? pod.name : spec.hostname))
    if name.count > 63 {
      name = name.prefix(63)
      while name.last == "-" || name.last == "." { name.removeLast() }
    }
    self.name = String(name)
    let domain = "\(spec.subdomain).\(pod.namespace).svc" + (clusterDomain.isEmpty ? "" : ".\(clusterDomain)")
    fullName = spec.subdomain.isEmpty || spec.hostnameOverride != nil ? nil : "\(name).\(domain)"
    isFullInKernel = spec.setHostnameAsFQDN == true
  }

  /// What `uname` reports in the pod.
  func kernelName() throws(PodEnvironmentError) -> String {
    guard isFullInKernel, let fullName else { return name }
    guard fullName.utf8.count <= 64 else {
      throw PodEnvironmentError(
        "failed to construct FQDN from pod hostname and cluster domain, FQDN \(fullName) is too long "
          + "(64 characters is the max, \(fullName.utf8.count) characters requested)")
    }
    return fullName
  }
}
