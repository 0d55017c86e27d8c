internal import Bytes
internal import PKI

/// Checks the PEM in CertificateSigningRequests and ClusterTrustBundles. Signers and their clients rely on it.
enum CertificateContents {
  static func problem(ofRequest base64: String) -> String? {
    do {
      let request = try CertificateRequest(pem: Base64.decode(base64.utf8) ?? [])
      guard isOneValue(request.der) else { return "asn1: syntax error: trailing data" }
      return request.isSigned ? nil : "the signature does not match the request's public key"
    } catch {
      return "\(error)"
    }
  }

  static func problem(ofIssued base64: String) -> String? {
    let blocks = PEM.blocks(Base64.decode(base64.utf8) ?? [])
    for block in blocks {
      if block.label != "CERTIFICATE" {
        return "only CERTIFICATE PEM blocks are allowed, found \"\(block.label)\""
      }
      if block.hasHeaders { return "no PEM block headers are permitted" }
      if certificate(block) == nil { return "x509: malformed certificate" }
    }
    return blocks.isEmpty ? "must contain at least one CERTIFICATE PEM block" : nil
  }

  static func problem(ofBundle pem: String) -> String? {
    var indices: [[UInt8]: Int] = [:]
    for (index, block) in PEM.blocks(pem.utf8).enumerated() {
      if block.label != "CERTIFICATE" { return "entry \(index) has bad block type: \(block.label)" }
      if block.hasHeaders { return "entry \(index) has PEM block headers" }
      guard let anchor = certificate(block) else { return "entry \(index) does not parse as X.509" }
      guard anchor.isCA else { return "entry \(index) does not have the CA bit set" }
      if let first = indices.updateValue(index, forKey: block.der) {
        return "duplicate trust anchor (indices [\(first) \(index)])"
      }
    }
    return indices.isEmpty ? "at least one trust anchor must be provided" : nil
  }

  static func certificate(_ block: PEM.Block) -> Certificate? {
    isOneValue(block.der) ? try? Certificate(der: block.der) : nil
  }

  /// OpenSSL ignores bytes after the length of the outer value (X.690, 8.1.3), and Go refuses them.
  static func isOneValue(_ der: [UInt8]) -> Bool {
    guard der.count >= 2, der[1] <= 0x84 else { return false }
    if der[1] < 0x80 { return der.count == 2 + Int(der[1]) }
    let length = der.dropFirst(2).prefix(Int(der[1] - 0x80))
    let content: Int = length.reduce(0) { $0 * 256 + Int($1) }
    return der.count == 2 + length.count + content
  }
}
