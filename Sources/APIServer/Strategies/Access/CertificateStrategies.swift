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
    rules.separateStatus(generation: false)
    rules.validate = { object, errors, _ in
      let signer = object.string(at: "spec", "signerName")
      CertificateValidation.check(signer: signer, FieldPath("spec").child("signerName"), &errors)
    }
    rules.validateUpdate = { new, old, errors, context in
      if context.subresource == "status" { return }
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
      check(signer: signer, spec.child("signerName"), &errors)
    }
    if let seconds = values.optionalInt64(at: "expirationSeconds"), seconds < 600 {
      errors.invalid(
        spec.child("expirationSeconds"), .integer(seconds),
        "may not specify a duration less than 600 seconds (10 minutes)")
    }
  }

  /// A signer: a domain and a path in it.
  static func check(signer: String, _ path: FieldPath, _ errors: inout FieldErrors) {
    if signer.isEmpty {
      errors.required(path, "")
      return
    }
    let parts = signer.split(separator: "/", omittingEmptySubsequences: false).map { String($0) }
    guard parts.count == 2 else {
      errors.invalid(
        path, .string(signer),
        "must be a fully qualified domain and path of the form 'example.com/signer-name'")
      return
    }
    func checkLabels(of part: String, _ rule: (String) -> [String]) {
      let labels = part.split(separator: ".", omittingEmptySubsequences: false).map(String.init)
      guard let label = labels.first(where: { !rule($0).isEmpty }) else { return }
      Checks.messages(
        rule(label).map { "validating label \(goQuoted(label)): \($0)" }, of: part, path, &errors)
    }
    Checks.maxLength(parts[0], 253, path, &errors)
    checkLabels(of: parts[0], NameRules.dnsLabel)
    if !parts[0].utf8.contains(UInt8(ascii: ".")) {
      errors.invalid(
        path, .string(parts[0]), "should be a domain with at least two segments separated by dots")
    }
    checkLabels(of: parts[1], NameRules.dnsSubdomain)
    if signer.utf8.count > 571 { errors.tooLong(path, .string(signer), 571) }
  }

  static func checkBundleName(_ object: JSONValue, _ errors: inout FieldErrors) {
    let name = object.string(at: "metadata", "name")
    let signer = object.string(at: "spec", "signerName")
    let path = FieldPath("metadata").child("name")
    let prefix = signer.replacing("/", with: ":") + ":"
    if signer.isEmpty {
      if name.utf8.contains(UInt8(ascii: ":")) {
        errors.invalid(
          path, .string(name), "ClusterTrustBundle without signer name must not have \":\" in its name")
      } else {
        Checks.subdomain(name, path, &errors)
      }
    } else {
      if !name.hasPrefix(prefix) {
        errors.invalid(
          path, .string(name),
          "ClusterTrustBundle for signerName \(signer) must be named with prefix \(prefix)")
      } else {
        Checks.messages(NameRules.dnsSubdomain(String(name.dropFirst(prefix.count))), of: name, path, &errors)
      }
      check(signer: signer, FieldPath("spec").child("signerName"), &errors)
    }
  }

  static func checkAnchors(_ object: JSONValue, _ errors: inout FieldErrors) {
    let (pem, path) = (object.string(at: "spec", "trustBundle"), FieldPath("spec").child("trustBundle"))
    guard pem.utf8.count <= 1 << 20 else { return errors.tooLong(path, "", 1 << 20) }
    if let problem = CertificateContents.problem(ofBundle: pem) {
      errors.invalid(path, "<value omitted>", problem)
    }
  }
}
