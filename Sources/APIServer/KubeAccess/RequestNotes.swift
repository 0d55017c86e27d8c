internal import Synchronization

/// The warnings and audit annotations that authentication, authorization and admission attach to one request.
///
/// They outlive a failure: a request that is refused still carries its warnings.
package final class RequestNotes: Sendable {
  package struct Annotation: Sendable, Equatable {
    package let key: String
    package let value: String
  }

  /// The notes of the request that this task serves. The server's own writes have none.
  @TaskLocal package static var current: RequestNotes?

  /// The most warnings, and the most annotations, that one request keeps.
  private static let limit = 256

  private let notes = Mutex<(warnings: [String], annotations: [Annotation])>(([], []))

  package init() {}

  package var warnings: [String] { notes.withLock { $0.warnings } }
  package var annotations: [Annotation] { notes.withLock { $0.annotations } }

  /// A write that is retried after a conflict repeats its warnings, so each is kept once.
  package func warn(_ text: String) {
    notes.withLock { notes in
      if notes.warnings.count < Self.limit, !notes.warnings.contains(text) { notes.warnings.append(text) }
    }
  }

  /// The first value of a key stays, as in kube-apiserver.
  package func annotate(_ key: String, _ value: String) {
    notes.withLock { notes in
      guard notes.annotations.count < Self.limit, !notes.annotations.contains(where: { $0.key == key })
      else { return }
      notes.annotations.append(Annotation(key: key, value: value))
    }
  }
}
