import APIServer
import ArgumentParser

/// The flags of `tern apiserver` for the audit log.
struct AuditFlags: ParsableArguments {
  func apply(to options: inout APIServerOptions) throws {}
}
