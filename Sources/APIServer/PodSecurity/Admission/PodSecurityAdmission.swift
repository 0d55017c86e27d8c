package import Admission
internal import Catalog
package import KubeAccess
package import KubeObject
package import KubeSchema

/// Holds pods to the Pod Security Standards that their namespace's labels choose (KEP-2579).
package struct PodSecurityAdmission: AdmissionPlugin {
  private static let pods = GroupResource(group: "", resource: "pods")
  private static let namespaces = GroupResource(group: "", resource: "namespaces")
  /// The resources with a pod template. They get warnings, but are never refused.
  private static let workloads: [GroupResource] = [
    ("", "podtemplates"), ("", "replicationcontrollers"), ("apps", "replicasets"), ("apps", "deployments"),
    ("apps", "statefulsets"), ("apps", "daemonsets"), ("batch", "jobs"), ("batch", "cronjobs"),
  ].map { GroupResource(group: $0.0, resource: $0.1) }

  private let configuration: PodSecurityConfiguration
  private let reader: any ObjectReader
  package let metrics = PodSecurityMetrics()

  package init(_ configuration: PodSecurityConfiguration, reader: any ObjectReader) {
    self.configuration = configuration
    self.reader = reader
  }

  package var resources: [GroupResource]? { [Self.pods, Self.namespaces] + Self.workloads }

  package func validate(_ object: JSONValue?, _ request: AdmissionRequest) async throws(APIStatus) {
    guard let object else { return }
    let (resource, subresource) = (request.scope.served.name.resource, request.scope.subresource)
    let isPod = resource == Self.pods.resource
    guard subresource.isEmpty || (isPod && ["ephemeralcontainers", "resize"].contains(subresource)) else {
      return
    }
    if resource == Self.namespaces.resource { return try await validate(namespace: object, request) }

    let subject = PodSecurityMetrics.Subject(
      isPod: isPod, isUpdate: request.old != nil, isEphemeral: subresource == "ephemeralcontainers")
    if let reason = configuration.exemption(of: request) { return exempt(reason, subject) }
    let keepsImages = isPod && request.old.map(Self.images) == Self.images(object)
    var namespace = RequestNamespace(reader: reader)
    let labels: JSONObject
    do { labels = try await namespace.object(request)?.labels ?? [:] } catch {
      guard isPod else { return Self.annotate("error", "failed to look up the namespace: \(error.message)") }
      if keepsImages { return }
      throw error
    }
    let (policy, errors) = configuration.defaults.applying(labels)
    if errors.isEmpty, policy.allowsEverything {
      if isPod { record(.enforce, SecurityProfile(), [], subject) }
      return
    }
    guard !keepsImages, let pod = isPod ? object : Self.template(of: object, resource) else { return }
    if configuration.exemptsRuntimeClass(of: pod) { return exempt("runtimeClass", subject) }
    if !errors.isEmpty {
      Self.annotate("error", "Failed to parse policy: \(errors.map(\.message).joined(separator: ", "))")
      metrics.count(.error, subject)
    }
    if let refusal = evaluate(PodUnderReview(pod), policy, subject) {
      throw .forbidden(request.scope.resource, request.scope.name, refusal)
    }
  }

  /// Adds the warning and the audit annotations, and returns why the pod is refused, if it is.
  private func evaluate(
    _ pod: PodUnderReview, _ policy: NamespacePolicy, _ subject: PodSecurityMetrics.Subject
  ) -> String? {
    let enforced: [Violation] = subject.isPod ? policy.enforce.violations(of: pod) : []
    func violations(_ profile: SecurityProfile) -> [Violation] {
      subject.isPod && profile == policy.enforce ? enforced : profile.violations(of: pod)
    }
    if subject.isPod { record(.enforce, policy.enforce, enforced, subject) }
    record(.audit, policy.audit, violations(policy.audit), subject)
    guard enforced.isEmpty else { return "violates PodSecurity \"\(policy.enforce)\": \(enforced.details)" }
    record(.warn, policy.warn, violations(policy.warn), subject)
    return nil
  }

  private func record(
    _ mode: NamespacePolicy.Mode, _ profile: SecurityProfile, _ violations: [Violation],
    _ subject: PodSecurityMetrics.Subject
  ) {
    guard mode == .enforce || !violations.isEmpty else { return }
    metrics.count(.evaluation(mode, profile, isAllowed: violations.isEmpty), subject)
    guard mode != .enforce else {
      let text = profile == SecurityProfile() ? "privileged:latest" : profile.description
      RequestNotes.current?.annotate("pod-security.kubernetes.io/enforce-policy", text)
      return
    }
    let message = "would violate PodSecurity \"\(profile)\": \(violations.details)"
    if mode == .audit {
      Self.annotate("audit-violations", message)
    } else {
      RequestNotes.current?.warn(message)
    }
  }

  private func exempt(_ reason: String, _ subject: PodSecurityMetrics.Subject) {
    Self.annotate("exempt", reason)
    metrics.count(.exemption, subject)
  }

  private static func annotate(_ name: String, _ value: String) {
    RequestNotes.current?.annotate("pod-security.kubernetes.io/" + name, value)
  }

  /// An update is judged only if these change, so that a pod from before a stricter level can still lose its
  /// finalizers and labels.
  private static func images(_ pod: JSONValue) -> [JSONValue] {
    PodUnderReview.containerLists.flatMap { pod.array(at: "spec", $0) }.map { $0.value(at: "image") }
  }

  private static func template(of workload: JSONValue, _ resource: String) -> JSONValue? {
    switch resource {
    case "podtemplates": workload["template"]
    case "cronjobs": workload.at("spec", "jobTemplate", "spec", "template")
    default: workload.at("spec", "template")
    }
  }

  private func validate(namespace: JSONValue, _ request: AdmissionRequest) async throws(APIStatus) {
    let defaults = configuration.defaults
    let new = defaults.applying(namespace.labels)
    let old = request.old.map { defaults.applying($0.labels) }
    // Invalid labels that were stored without this check don't block other changes.
    guard new.errors.isEmpty || new.errors.map(\.message) == old?.errors.map(\.message) else {
      throw .invalid(kind: GroupKind(group: "", kind: "Namespace"), name: namespace.name, errors: new.errors)
    }
    if let old, !NamespaceWarnings.isStricter(new.policy.enforce, than: old.policy.enforce) { return }
    var warnings: [String] = []
    if configuration.exemptNamespaces.contains(ExactText(namespace.name)) {
      warnings = NamespaceWarnings.exemption(of: namespace, new.policy, defaults: defaults).map { [$0] } ?? []
    } else if old != nil {
      let pods = try? await reader.objects(Self.pods, namespace: namespace.name)
      let subjected = pods?.filter { !configuration.exemptsRuntimeClass(of: $0) }
      warnings =
        subjected.map { NamespaceWarnings.existingPods($0, in: namespace.name, new.policy.enforce) }
        ?? ["failed to list pods while checking new PodSecurity enforce level"]
    }
    for warning in warnings { RequestNotes.current?.warn(warning) }
  }
}

extension PodSecurityConfiguration {
  fileprivate func exemption(of request: AdmissionRequest) -> String? {
    if exemptNamespaces.contains(ExactText(request.scope.namespace)) { return "namespace" }
    return exemptUsers.contains(ExactText(request.user.name)) ? "user" : nil
  }
}
