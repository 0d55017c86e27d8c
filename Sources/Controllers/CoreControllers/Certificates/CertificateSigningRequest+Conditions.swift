internal import KubeObject
internal import KubeTypes
internal import PKI

extension CertificateSigningRequest {
  enum ConditionType: String {
    case approved = "Approved"
    case denied = "Denied"
    case failed = "Failed"
  }

  var isIssued: Bool { !status.certificate.bytes.isEmpty }

  /// The API server allows these conditions only with the status True.
  func condition(_ type: ConditionType) -> CertificateSigningRequestCondition? {
    status.conditions.first { $0.type == type.rawValue }
  }

  func adding(_ type: ConditionType, reason: String, message: String, at now: Timestamp) -> Self {
    let condition = CertificateSigningRequestCondition.with {
      $0.type = type.rawValue
      $0.status = .true
      $0.reason = reason
      $0.message = message
      $0.lastUpdateTime = now
      $0.lastTransitionTime = now
    }
    return with { $0.status.conditions.append(condition) }
  }

  func parsedRequest() throws(PKIError) -> CertificateRequest {
    try CertificateRequest(pem: spec.request.bytes)
  }
}
