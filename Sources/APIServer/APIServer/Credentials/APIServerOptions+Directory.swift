package import APICredentials
internal import Glibc
internal import KubeAccess
internal import KubeObject
internal import ServiceAllocation

extension APIServerOptions {
  /// Takes all keys and certificates from one directory, creates those that are missing, and returns
  /// warnings. Set `serviceRanges` first: the serving certificate names the address of the service `kubernetes`.
  /// - server: the URL that the kubeconfig names.
  package mutating func use(_ credentials: ClusterCredentials, server: String, hosts: [String]) throws
    -> [String]
  {
    let serviceIPs = serviceRanges.compactMap { AddressRange($0) }.map { IPAddress($0.family, $0.first) }
    certificateDirectory = credentials
    certificateHosts = ClusterCredentials.standardHosts(serviceIPs: serviceIPs) + hosts
    let warnings = try credentials.ensure(
      server: server, hosts: certificateHosts, now: SystemClock.now().seconds)
    certificateFile = credentials.serverFile
    keyFile = credentials.serverKeyFile
    clientCAFile = credentials.caFile
    accountSigningKeyFile = credentials.accountKeyFile
    // With an external CA it may not have been issued.
    if Glibc.access(credentials.kubeletClientFile, F_OK) == 0 {
      kubeletCertificateFile = credentials.kubeletClientFile
      kubeletKeyFile = credentials.kubeletClientKeyFile
    }
    useFrontProxy(of: credentials)
    return warnings
  }

  /// Sets what kubeadm sets, unless flags have set it.
  private mutating func useFrontProxy(of credentials: ClusterCredentials) {
    let files = [
      credentials.frontProxyCAFile, credentials.frontProxyClientFile, credentials.frontProxyClientKeyFile,
    ]
    guard files.allSatisfy({ Glibc.access($0, F_OK) == 0 }) else { return }
    if aggregation.proxyClientCertificateFile.isEmpty {
      aggregation.proxyClientCertificateFile = credentials.frontProxyClientFile
      aggregation.proxyClientKeyFile = credentials.frontProxyClientKeyFile
    }
    guard access.requestHeader.clientCAFile.isEmpty else { return }
    access.requestHeader.clientCAFile = credentials.frontProxyCAFile
    func setDefault(_ list: inout [String], _ value: String) { if list.isEmpty { list = [value] } }
    setDefault(&access.requestHeader.allowedNames, ClusterCredentials.frontProxyName)
    setDefault(&access.requestHeader.usernameHeaders, "X-Remote-User")
    setDefault(&access.requestHeader.uidHeaders, "X-Remote-Uid")
    setDefault(&access.requestHeader.groupHeaders, "X-Remote-Group")
    setDefault(&access.requestHeader.extraHeaderPrefixes, "X-Remote-Extra-")
  }
}
