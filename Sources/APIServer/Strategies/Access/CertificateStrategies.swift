internal import KubeObject
internal import KubePatch
internal import KubeSchema
internal import ValidationCore

/// Certificate requests, their approval and their fulfilment, and trust bundles.
enum CertificateStrategies {
  static let table: [GroupKind: Strategy] = [
    GroupKind(group: group, kind: "CertificateSigningRequest"): request,
    GroupKind(group: group, kind: "ClusterTrustBundle"): bundle,
    GroupKind(group: group, kind: "PodCertificateRequest"): podRequest,
  ]
  private static let group = "certificates.k8s.io"

  /// The requester's name, groups and extra are the registry's to write: they come from authentication, and
  /// what a client sends for them is dropped here.
  private static let request = Strategy.made { rules in
    // Kubelets name theirs in base64.
    rules.nameRule = .pathSegment
    rules.allowsUnconditionalUpdate = true
    rules.resetFields = { fields, _ in fields.without(["spec"]) }
    rules.prepareForCreate = { object, context in
      object.updateIfPresent("spec") { spec in
        for field in ["username", "uid", "groups", "extra"] { spec.remove(field) }
        if !context.user.isEmpty { spec["username"] = .string(context.user) }
        let (uid, groups, extra) = context.credentials
        if !uid.isEmpty { spec["uid"] = .string(uid) }
        if !groups.isEmpty { spec["groups"] = .array(groups.map { .string($0) }) }
        for (key, values) in extra { spec.set("extra", key, to: .array(values.map { .string($0) })) }
      }
      object["status"] = [:]
    }
    rules.prepareForUpdate = { new, old, context in
      StatusStrategy.keep("spec", in: &new, of: old)
      switch context.subresource {
      case "approval":
        let conditions = new.at("status", "conditions")
        StatusStrategy.keep("status", in: &new, of: old)
        new.set("status", "conditions", to: conditions ?? .array([]))
        CertificateConditions.stamp(&new, old, context)
      case "status":
        CertificateConditions.keepDecision(&new, old)
        CertificateConditions.stamp(&new, old, context)
      default:
        StatusStrategy.keep("status", in: &new, of: old)
      }
    }
    rules.validate = { object, errors, _ in CertificateValidation.check(object, &errors) }
    rules.validateUpdate = { new, old, errors, context in
      CertificateConditions.check(new, old, &errors)
      CertificateConditions.checkUpdate(new, old, context.subresource, &errors)
    }
  }

  private static let bundle = Strategy.made { rules in
    // The name of a signer's bundle has colons.
    rules.nameRule = .pathSegment
    rules.allowsUnconditionalUpdate = false
    rules.validate = { object, errors, _ in
      CertificateValidation.checkBundleName(object, &errors)
      CertificateValidation.checkAnchors(object, &errors)
    }
    rules.validateUpdate = { new, old, errors, _ in
      if new.at("spec", "trustBundle") != old.at("spec", "trustBundle") {
        CertificateValidation.checkAnchors(new, &errors)
      }
      let path = FieldPath("spec").child("signerName")
      Checks.unchanged(new.at("spec", "signerName"), old.at("spec", "signerName"), path, &errors)
    }
  }

  private static let podRequest = Strategy.made { rules in
    rules.separateStatus(generation: false, statusKeepsMetadata: true)
    rules.allowsUnconditionalUpdate = false
    rules.validate = { object, errors, _ in PodCertificateValidation.check(object.value(at: "spec"), &errors)
    }
    rules.validateUpdate = { new, old, errors, context in
      if context.subresource == "status" {
        return PodCertificateStatusValidation.check(
          new.value(at: "status"), of: old, now: context.now, &errors)
      }
      Checks.unchanged(new["spec"], old["spec"], FieldPath("spec"), &errors)
    }
  }
}

/// What is asked for in a certificate request.
enum CertificateValidation {
  private static let usages = [
    "any", "cert sign", "client auth", "code signing", "content commitment", "crl sign", "data encipherment",
    "decipher only", "digital signature", "email protection", "encipher only", "ipsec end system",
    "ipsec tunnel", "ipsec user", "key agreement", "key encipherment", "microsoft sgc", "netscape sgc",
    "ocsp signing", "s/mime", "server auth", "signing", "timestamping",
  ]

  static func check(_ object: JSONValue, _ errors: inout FieldErrors) {
    let spec = FieldPath("spec")
    let values = object.value(at: "spec")
    if let problem = CertificateContents.problem(ofRequest: values.string(at: "request")) {
      errors.invalid(spec.child("request"), values.value(at: "request"), problem)
    }
    let asked = values.strings(at: "usages")
    if asked.isEmpty { errors.required(spec.child("usages"), "") }
    var seen: Set<ExactText> = []
    for (index, usage) in asked.enumerated() {
      Checks.oneOf(usage, usages, spec.child("usages").index(index), &errors)
      if !seen.insert(ExactText(usage)).inserted {
        errors.duplicate(spec.child("usages").index(index), .string(usage))
      }
    }
    let signer = values.string(at: "signerName")
    if signer == "kubernetes.io/legacy-unknown" {
      errors.invalid(
        spec.child("signerName"), .string(signer), "the legacy signerName is not allowed via this API version"
      )
    } else {
      Checks.signerName(signer, spec.child("signerName"), &errors)
    }
    if let seconds = values.optionalInt64(at: "expirationSeconds"), seconds < 600 {
      errors.invalid(
        spec.child("expirationSeconds"), .integer(seconds),
        "may not specify a duration less than 600 seconds (10 minutes)")
    }
  }

  static func checkBundleName(_ object: JSONValue, _ errors: inout FieldErrors) {
    let name = object.string(at: "metadata", "name")
    let signer = object.string(at: "spec", "signerName")
    Checks.messages(
      NameRules.trustBundle(name, signer: signer), of: name, FieldPath("metadata").child("name"), &errors)
    if !signer.isEmpty { Checks.signerName(signer, FieldPath("spec").child("signerName"), &errors) }
  }

  static func checkAnchors(_ object: JSONValue, _ errors: inout FieldErrors) {
    let (pem, path) = (object.string(at: "spec", "trustBundle"), FieldPath("spec").child("trustBundle"))
    guard pem.utf8.count <= 1 << 20 else { return errors.tooLong(path, "", 1 << 20) }
    if let problem = CertificateContents.problem(ofBundle: pem) {
      errors.invalid(path, "<value omitted>", problem)
    }
  }
}
