package import StoreConfiguration

extension TLSConfiguration {
  /// The directory of the configured CA, if that has the name which `tern certs` gives it.
  package var certificateDirectory: String? {
    let suffix = "/ca.crt"
    guard let ca = peer?.caFile ?? client?.caFile, ca.hasSuffix(suffix) else { return nil }
    return String(ca.dropLast(suffix.count))
  }
}
