internal import Bytes
internal import KubeObject
internal import KubeSchema
internal import PKI

/// Nobody gets into `system:masters`, whom nothing is forbidden, by a certificate that the cluster signs.
struct CertificateSubjectRestriction: AdmissionPlugin {
  private static let signer = "kubernetes.io/kube-apiserver-client"

  var resources: [GroupResource]? { [.signingRequests] }

  func validate(_ object: JSONValue?, _ request: AdmissionRequest) async throws(APIStatus) {
    guard request.isCreation, let object, object.string(at: "spec", "signerName") == Self.signer else {
      return
    }
    let asked: CertificateRequest
    do throws(PKIError) {
      asked = try Self.parse(object)
    } catch {
      throw request.forbidden(object, "failed to parse CSR: \(error)")
    }
    if asked.subject.organizations.contains("system:masters") {
      throw request.forbidden(
        object, "use of \(Self.signer) signer with system:masters group is not allowed")
    }
  }

  /// What a CertificateSigningRequest holds. Of several blocks, the signer might read another than we do.
  static func parse(_ object: JSONValue) throws(PKIError) -> CertificateRequest {
    let pem = Base64.decode(object.string(at: "spec", "request").utf8) ?? []
    let blocks = String(decoding: pem, as: UTF8.self).split(
      separator: "-----BEGIN ", omittingEmptySubsequences: false)
    return try CertificateRequest(pem: blocks.count == 2 ? pem : [])
  }
}
