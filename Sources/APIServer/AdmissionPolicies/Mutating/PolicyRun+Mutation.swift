internal import Admission
internal import AdmissionExpressions
internal import Catalog
internal import CustomResources
internal import KubeObject
internal import KubePatch
internal import KubeSchema
internal import ValidationCore

extension PolicyRun {
  /// Applies the policies in order. Each sees the changes of those before it, but the selectors don't.
  mutating func mutate(
    _ object: inout JSONValue, with policies: [PolicySet<Mutations>.Bound], _ reinvocation: inout Reinvocation
  ) async throws(APIStatus) {
    var (misconfigured, denials): ([Denial], [Denial]) = ([], [])
    let original = object
    for selected in await select(from: policies, object) {
      guard case .success(let invocation) = selected else {
        if case .failure(let denial) = selected { misconfigured.append(denial) }
        continue
      }
      let failures = try await invoke(invocation, &object, &reinvocation)
      if !invocation.policy.ignoresFailures { denials += failures.map { invocation.denial($0) } }
    }
    // As upstream, a policy that asks for reinvocation gets it even if the last change was its own.
    reinvocation.record("", ifNeeded: false, changed: object != original)
    denials = misconfigured + denials
    guard let first = denials.first else { return }
    let messages: [String] = denials.map { denial in
      let subject = denial.binding.map { "'\(denial.policy)' with binding '\($0)'" } ?? "\"\(denial.policy)\""
      return "policy \(subject) denied request: \(denial.message)"
    }
    var status = request.forbidden(object, "")
    status.message = messages[0]
    status.reason = first.reason ?? status.reason
    status.details?.causes = messages.map { APIStatus.Cause(reason: "", message: $0, field: "") }
    throw status
  }

  /// Returns the messages of the conditions and mutations that failed.
  private mutating func invoke(
    _ invocation: Invocation<Mutations>, _ object: inout JSONValue, _ reinvocation: inout Reinvocation
  ) async throws(APIStatus) -> [String] {
    let (policy, version) = (invocation.policy, invocation.version)
    let id = "\(invocation.binding.name)/\(invocation.params?.name ?? "")"
    guard reinvocation.allows(id) else { return [] }
    var inputs: ExpressionInputs
    do { inputs = try await self.inputs(of: invocation, object) } catch { return [error.message] }
    switch policy.conditions.isEmpty
      ? .matches : await policy.conditions.evaluate(inputs, authorizer: authorizer)
    {
    case .matches: break
    case .excluded: return []
    case .failed(let message): return [message]
    }
    let before = object
    var failures: [String] = []
    for mutation in policy.rules.mutations {
      let start = ContinuousClock.now
      var evaluator = ExpressionEvaluator(inputs, variables: policy.variables, authorizer: authorizer)
      let current = inputs.object ?? .null
      var mutated: JSONValue
      do throws(Mutation.Failure) {
        let value = try await evaluator.evaluate(mutation.expression)
          .mapError { Mutation.Failure(message: $0.description, type: PolicyMetrics.ErrorType($0)) }.get()
        mutated = try mutation.apply(value, to: current, version.mergeSchema)
        metrics.record(invocation.binding, .none, action: nil, .now - start)
      } catch {
        metrics.record(invocation.binding, error.type, action: nil, .now - start)
        failures.append(error.message)
        continue
      }
      guard mutated != current else { continue }
      if mutation.isJSONPatch, version.served.custom == nil {
        try Self.refuseUnknownFields(&mutated, version.kind)
      }
      object = try await request.accept(mutated, from: version)
      inputs.object = try await request.convert(object, to: version)
    }
    reinvocation.record(id, ifNeeded: policy.rules.wantsReinvocation, changed: object != before)
    return failures
  }

  /// Dropping a misspelt field would leave the policy without effect, and nobody would notice.
  private static func refuseUnknownFields(_ object: inout JSONValue, _ kind: GroupVersionKind)
    throws(APIStatus)
  {
    let unknown: [String]
    do { unknown = try SchemaCheck.read(&object, as: kind).messages } catch {
      throw .internalError(error.message)
    }
    if !unknown.isEmpty { throw .internalError("strict decoding error: " + unknown.joined(separator: ", ")) }
  }
}

extension AdmissionVersion {
  fileprivate var mergeSchema: any MergeSchema {
    if let custom = served.custom, kind == served.kind { return custom.mergeSchema }
    guard let type = Schema.shared.type(of: kind) else { return FreeSchema() }
    return TypedSchema(type)
  }
}
