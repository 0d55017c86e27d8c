internal import Catalog
internal import KubeAccess
internal import KubeObject
internal import KubeSchema
internal import ValidationCore

/// Only those who may sign for its signer can issue, deny or fail a PodCertificateRequest.
struct PodCertificateSigning: AdmissionPlugin {
  let signers: SignerPermission

  var resources: [GroupResource]? { [.podCertificates] }

  func validate(_ object: JSONValue?, _ request: AdmissionRequest) async throws(APIStatus) {
    guard request.scope.subresource == "status", let old = request.old,
      !JSONValue.areEquivalent(object?["status"], old["status"])
    else { return }
    let signer = old.string(at: "spec", "signerName")
    guard await !signers.allows(request.user, "sign", signer) else { return }
    let error = FieldError.forbidden(
      FieldPath("spec").child("signerName"),
      "User \(goQuoted(request.user.name)) is not permitted to \"sign\" for signer \(goQuoted(signer))")
    throw .invalid(kind: request.scope.served.kind.groupKind, name: request.scope.name, errors: [error])
  }
}
