/// What is audited, and where the events go.
package struct AuditOptions: Sendable {}

/// The audit log.
final class AuditComponents: ServerExtension {
  init(_ context: ServerContext) throws {}
}
