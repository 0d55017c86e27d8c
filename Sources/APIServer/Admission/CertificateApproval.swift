internal import Catalog
internal import KubeObject
internal import KubeSchema

/// Requests for certificates are approved by those who may do that for the signer.
struct CertificateApproval: AdmissionPlugin {
  let signers: SignerPermission

  var resources: [GroupResource]? { [.signingRequests] }

  func validate(_ object: JSONValue?, _ request: AdmissionRequest) async throws(APIStatus) {
    guard request.operation == .update, request.scope.subresource == "approval", let old = request.old else {
      return
    }
    let signer = old.string(at: "spec", "signerName")
    guard await signers.allows(request.user, "approve", signer) else {
      throw request.forbidden(
        object, "user not permitted to approve requests with signerName \(goQuoted(signer))")
    }
  }
}
