internal import AdmissionPolicies
internal import Catalog
internal import KubeAccess
internal import KubeObject
internal import KubeSchema
internal import Logging
internal import Registry
internal import Synchronization

/// Writes the result of type checking into the status of validating admission policies.
///
/// Every API server runs it, and upstream's controller manager may do the same. Updates are conditional, so the first
/// one counts, and the others find that the generation has been checked.
final class PolicyStatusController: Sendable {
  private let due = Mutex<Set<String>>([])
  private let wakeUps = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))

  /// Takes in a policy as the informer reports it.
  func observe(_ policy: JSONValue) {
    if PolicyTypeCheck.isDue(policy) { enqueue(policy.name) }
  }

  private func enqueue(_ name: String) {
    due.withLock { _ = $0.insert(name) }
    wakeUps.continuation.yield()
  }

  /// Runs until the task is cancelled.
  func run(_ handlers: HandlerTable, logger: Logger) async {
    guard let handler = handlers.current.handler(PolicyResource.validatingPolicies.name) else { return }
    for await _ in wakeUps.stream {
      for name in due.withLock({ exchange(&$0, with: []) }).sorted() where !Task.isCancelled {
        let scope = ObjectScope(handler.served, subresource: "status", name: name)
        let call = WriteCall(scope, options: WriteOptions(), user: .server, manager: "tern")
        do throws(APIStatus) {
          _ = try await handler.registry.guaranteedUpdate(call) { (policy) throws(APIStatus) -> JSONValue in
            guard let policy else { throw scope.notFound() }
            return PolicyTypeCheck.isDue(policy)
              ? PolicyTypeCheck.checked(policy, handlers.current.catalog) : policy
          }
        } catch {
          guard error.reason != "NotFound" else { continue }
          logger.warning(
            "failed to update the status of an admission policy",
            metadata: ["name": "\(name)", "error": "\(error.message)"])
          // Only a failure of the store may pass by itself.
          guard error.code >= 500 else { continue }
          try? await Task.sleep(for: .seconds(1))
          enqueue(name)
        }
      }
    }
  }
}
