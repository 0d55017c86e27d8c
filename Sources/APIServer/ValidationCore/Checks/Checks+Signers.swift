package import KubeObject

extension Checks {
  /// A signer: a domain and a path in it.
  package static func signerName(_ signer: String, _ path: FieldPath, _ errors: inout FieldErrors) {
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

  /// The bounds of a pod certificate's `maxExpirationSeconds`: an hour to 91 days, or to one for Kubernetes' signers.
  package static func podCertificateSeconds(signer: String) -> ClosedRange<Int64> {
    let domain = signer.prefix { $0 != "/" }
    return 3600...(domain == "kubernetes.io" || domain.hasSuffix(".kubernetes.io") ? 86400 : 91 * 86400)
  }

  /// What a pod passes to its signer: annotations whose keys all have a domain.
  package static func signerAnnotations(
    _ annotations: [(key: String, value: String)], _ path: FieldPath, _ errors: inout FieldErrors
  ) {
    MetadataValidation.checkAnnotations(annotations, path, &errors)
    for key in annotations.map({ $0.key.lowercased() })
    where !key.contains("/") && NameRules.qualifiedName(key).isEmpty {
      errors.invalid(path, .string(key), "must be a domain-prefixed key (such as \"acme.io/foo\")")
    }
  }
}

extension NameRules {
  /// A ClusterTrustBundle's name begins with its signer, if it has one.
  package static func trustBundle(_ name: String, signer: String) -> [String] {
    guard !signer.isEmpty else {
      return name.utf8.contains(UInt8(ascii: ":"))
        ? ["ClusterTrustBundle without signer name must not have \":\" in its name"] : dnsSubdomain(name)
    }
    let prefix = signer.replacing("/", with: ":") + ":"
    guard name.hasPrefix(prefix) else {
      return ["ClusterTrustBundle for signerName \(signer) must be named with prefix \(prefix)"]
    }
    return dnsSubdomain(String(name.dropFirst(prefix.count)))
  }
}
