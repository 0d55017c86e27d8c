internal import KubeAccess
internal import KubeObject
internal import KubeSchema

/// What a signer is trusted by is written by those who may attest for it.
struct ClusterTrustBundleAttest: AdmissionPlugin {
  let signers: SignerPermission

  var resources: [GroupResource]? {
    [GroupResource(group: "certificates.k8s.io", resource: "clustertrustbundles")]
  }

  func validate(_ object: JSONValue?, _ request: AdmissionRequest) async throws(APIStatus) {
    guard request.operation == .create || request.operation == .update, let object else { return }
    if let old = request.old, EscalationCheck.sameButForCollection(object, old) { return }
    let signer = object.string(at: "spec", "signerName")
    guard !signer.isEmpty, await !signers.allows(request.user, "attest", signer) else { return }
    throw request.forbidden(object, "user not permitted to attest for signerName \(goQuoted(signer))")
  }
}
