internal import Admission
internal import AdmissionExpressions
internal import KubeAccess
internal import KubeObject

extension PolicyRun {
  /// Evaluates every policy, so that all warnings and annotations are made, and throws the first denial.
  mutating func validate(
    _ object: JSONValue?, with policies: [PolicySet<Validations>.Bound]
  ) async throws(APIStatus) {
    var denials: [Denial] = []
    var annotations: [(key: String, values: [String])] = []
    for selected in await select(from: policies, object) {
      guard case .success(let invocation) = selected else {
        if case .failure(let denial) = selected { denials.append(denial) }
        continue
      }
      let policy = invocation.policy
      let start = ContinuousClock.now
      let verdict: Verdict
      do {
        verdict = await policy.verdict(try await inputs(of: invocation, object), authorizer: authorizer)
      } catch {
        if !policy.ignoresFailures {
          denials.append(invocation.denial("failed to configure binding: \(error.message)"))
        }
        continue
      }
      denials += enforce(verdict, invocation, since: start)
      for (name, value) in verdict.annotations {
        let key = "\(policy.name)/\(name)"
        if let index = annotations.lastIndex(where: { $0.key == key }) {
          if !annotations[index].values.contains(value) { annotations[index].values.append(value) }
        } else {
          annotations.append((key, [value]))
        }
      }
    }
    for (key, values) in annotations { RequestNotes.current?.annotate(key, values.joined(separator: ", ")) }
    if let denial = denials.first { throw status(of: denial, object) }
  }

  /// Carries out the binding's actions for each failure, and returns the denials.
  private func enforce(
    _ verdict: Verdict, _ invocation: Invocation<Validations>, since start: ContinuousClock.Instant
  ) -> [Denial] {
    let (policy, binding) = (invocation.policy, invocation.binding)
    func count(_ action: String, _ error: PolicyMetrics.ErrorType?) {
      // Kubernetes counts a validation that is false as `invalid_error` too.
      metrics.record(binding, error ?? .invalid, action: action, .now - start)
    }
    var denials: [Denial] = []
    for failure in verdict.failures {
      guard failure.error == nil || !policy.ignoresFailures else {
        count("allow", failure.error)
        continue
      }
      for action in binding.actions {
        count(action.rawValue.lowercased(), failure.error)
        switch action {
        case .deny: denials.append(invocation.denial(failure.message, reason: failure.reason))
        case .audit: Self.audit(failure, binding)
        case .warn:
          RequestNotes.current?.warn(
            "Validation failed for ValidatingAdmissionPolicy '\(policy.name)' with binding '\(binding.name)': "
              + failure.message)
        }
      }
    }
    for error in verdict.annotationErrors where !policy.ignoresFailures {
      count("deny", PolicyMetrics.ErrorType(error))
      denials.append(invocation.denial(error.description))
    }
    return denials
  }

  private static func audit(_ failure: Verdict.Failure, _ binding: PolicyBinding) {
    let entry: JSONValue = [
      "message": .string(failure.message), "policy": .string(binding.policyName),
      "binding": .string(binding.name), "expressionIndex": .integer(Int64(failure.index)),
      "validationActions": .strings(binding.actions.map(\.rawValue)),
    ]
    let key = "validation.policy.admission.k8s.io/validation_failure"
    RequestNotes.current?.annotate(key, JSONValue.array([entry]).text)
  }

  private func status(of denial: Denial, _ object: JSONValue?) -> APIStatus {
    let binding = denial.binding.map { " with binding '\($0)'" } ?? ""
    let message = "ValidatingAdmissionPolicy '\(denial.policy)'\(binding) denied request: \(denial.message)"
    var status = request.forbidden(object, message)
    status.reason = denial.reason ?? "Invalid"
    let codes: [String: Int] = ["Forbidden": 403, "RequestEntityTooLarge": 413]
    status.code = codes[status.reason] ?? 422
    status.details?.causes.append(APIStatus.Cause(reason: "", message: message, field: ""))
    return status
  }
}
