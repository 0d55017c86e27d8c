internal import Catalog
internal import KubeObject
internal import KubeSchema

/// Certificates come from those who may sign for the signer.
struct CertificateSigning: AdmissionPlugin {
  let signers: SignerPermission

  var resources: [GroupResource]? { [.signingRequests] }

  func validate(_ object: JSONValue?, _ request: AdmissionRequest) async throws(APIStatus) {
    guard request.operation == .update, request.scope.subresource == "status", let old = request.old else {
      return
    }
    let isChanged = ["certificate", "conditions"].contains {
      !JSONValue.areEquivalent(object?.optionalValue(at: "status", $0), old.optionalValue(at: "status", $0))
    }
    guard isChanged else { return }
    let signer = old.string(at: "spec", "signerName")
    guard await signers.allows(request.user, "sign", signer) else {
      throw request.forbidden(
        object, "user not permitted to sign requests with signerName \(goQuoted(signer))")
    }
  }
}
