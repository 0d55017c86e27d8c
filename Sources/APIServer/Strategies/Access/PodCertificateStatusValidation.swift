internal import KubeObject
internal import PKI
internal import StringFormats
internal import ValidationCore

/// A signer's answer to a PodCertificateRequest. It is given once, and kubelets take it as it is.
enum PodCertificateStatusValidation {
  private static let path = FieldPath("status")
  private static let chainPath = path.child("certificateChain")
  private static let outcomes = ["Issued", "Denied", "Failed"]
  private static let times = ["notBefore", "notAfter", "beginRefreshAt"]
  private static let maxChainBytes = 100 * 1024

  static func check(_ status: JSONValue, of stored: JSONValue, now: Timestamp, _ errors: inout FieldErrors) {
    let old = stored.value(at: "status")
    let results = ["certificateChain"] + times
    guard (results + ["conditions"]).contains(where: { !JSONValue.areEquivalent(status[$0], old[$0]) }) else {
      return
    }
    let conditions = status.array(at: "conditions")
    checkConditions(conditions, &errors)
    guard errors.isEmpty else { return }
    func refuse(_ why: String) { errors.add(FieldError(.invalid, path, nil, why)) }
    if old.array(at: "conditions").contains(where: { outcomes.contains($0.string(at: "type")) }) {
      return refuse("immutable after PodCertificateRequest is issued, denied, or failed")
    }
    guard let outcome = conditions.first?.string(at: "type") else {
      return refuse(#"status is immutable unless transitioning to "Issued", "Denied", or "Failed""#)
    }
    guard outcome == "Issued" else {
      if results.allSatisfy({ status.string(at: $0).isEmpty }) { return }
      return refuse(
        "non-condition status fields must be empty when denying or failing the PodCertificateRequest")
    }
    do throws(FieldError) {
      let spec = stored.value(at: "spec")
      let leaf = try leaf(of: status.string(at: "certificateChain"))
      guard try PodCertificateValidation.provenKey(of: spec).der == (try? leaf.publicKey())?.der else {
        throw badChain("leaf certificate was not issued to the requested public key")
      }
      try checkTimes(status, of: leaf, maxSeconds: spec.int64(at: "maxExpirationSeconds"), now: now.seconds)
    } catch {
      errors.add(error)
    }
  }

  private static func checkConditions(_ conditions: [JSONValue], _ errors: inout FieldErrors) {
    for (index, condition) in conditions.enumerated() {
      let place = path.child("conditions").index(index)
      Checks.oneOf(condition.string(at: "type"), outcomes, place.child("type"), &errors)
      Checks.oneOf(condition.string(at: "status"), ["True"], place.child("status"), &errors)
      if index > 0 {
        errors.invalid(
          place.child("type"), condition.value(at: "type"),
          #"There may be at most one condition with type "Issued", "Denied", or "Failed""#)
      }
      ClaimStatusValidation.checkCondition(condition, place, &errors)
    }
  }

  private static func badChain(_ why: String) -> FieldError { FieldError(.invalid, chainPath, nil, why) }

  private static func leaf(of chain: String) throws(FieldError) -> Certificate {
    guard chain.utf8.count <= maxChainBytes else { throw .tooLong(chainPath, "", maxChainBytes) }
    let blocks = PEM.blocks(chain.utf8)
    guard let first = blocks.first else {
      throw badChain("issued certificate chain must contain at least one certificate")
    }
    guard blocks.allSatisfy({ $0.label == "CERTIFICATE" }) else {
      throw badChain("issued certificate chain must consist entirely of CERTIFICATE PEM blocks")
    }
    guard let leaf = CertificateContents.certificate(first) else {
      throw badChain("leaf certificate does not parse as valid X.509")
    }
    guard blocks.dropFirst().allSatisfy({ CertificateContents.certificate($0) != nil }) else {
      throw badChain("intermediate certificate does not parse as valid X.509")
    }
    for name in leaf.alternativeNames.dns
    where name.utf8.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false).contains(
      where: \.isEmpty)
    {
      throw .invalid(chainPath, .string(name), "leaf certificate's DNSName should not have an empty label")
    }
    for address in leaf.alternativeNames.emails where !TextFormat.email.accepts(address) {
      throw .invalid(chainPath, .string(address), "leaf certificate should not contain invalid EmailAddress")
    }
    return leaf
  }

  private static func checkTimes(_ status: JSONValue, of leaf: Certificate, maxSeconds: Int64, now: Int64)
    throws(FieldError)
  {
    func require(_ field: String, _ rule: String, _ holds: (Int64) -> Bool) throws(FieldError) {
      guard let time = Timestamp(rfc3339: status.string(at: field)) else {
        throw .required(path.child(field), "must be present and consistent with the issued certificate")
      }
      guard holds(time.seconds) else { throw .invalid(path.child(field), status.value(at: field), rule) }
    }
    let (start, end) = (leaf.notBefore, leaf.notAfter)
    try require("notBefore", "must be set to the NotBefore time encoded in the leaf certificate") {
      $0 == start
    }
    try require("notBefore", "must be set to within 5 minutes of kube-apiserver's current time") {
      abs($0 - now) < 300
    }
    try require("notAfter", "must be set to the NotAfter time encoded in the leaf certificate") { $0 == end }
    guard end - start >= 3600 else { throw badChain("leaf certificate lifetime must be >= 1 hour") }
    guard end - start <= maxSeconds else {
      throw badChain("leaf certificate lifetime must be <= spec.maxExpirationSeconds (\(maxSeconds))")
    }
    try require("beginRefreshAt", "must be at least 10 minutes after status.notBefore") { $0 >= start + 600 }
    try require("beginRefreshAt", "must be at least 10 minutes before status.notAfter") { $0 <= end - 600 }
  }
}
