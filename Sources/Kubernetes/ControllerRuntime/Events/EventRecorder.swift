internal import DequeModule
package import KubeClient
package import KubeObject
internal import KubeSchema
internal import Synchronization

/// Tells the users of a cluster what happened to an object: `kubectl describe` and `kubectl events` show it.
/// Never holds up who tells: what can't be written soon is dropped.
package final class EventRecorder: Sendable {
  private static let waitingAtMost = 1000

  private let client: KubeClient
  private let waiting = Mutex(Deque<EventNote>())
  private let correlation: Mutex<EventCorrelation>
  private let queue = WorkQueue<Bool>()

  /// `component` is who tells, such as "namespace-controller".
  package init(_ client: KubeClient, component: String, host: String = "") {
    self.client = client
    correlation = Mutex(EventCorrelation(component: component, host: host))
  }

  package func record(_ object: JSONValue, type: String = "Normal", reason: String, message: String) {
    let note = EventNote(Self.reference(object), type: type, reason: reason, message: message)
    waiting.withLock { if $0.count < Self.waitingAtMost { $0.append(note) } }
    queue.add(true)
  }

  /// An ObjectReference to a whole object; a reference stays as it is.
  package static func reference(_ object: JSONValue) -> JSONValue {
    guard let metadata = object["metadata"] else { return object }
    var reference: JSONValue = ["kind": .string(object.kind), "apiVersion": .string(object.apiVersion)]
    for name in ["name", "namespace", "uid", "resourceVersion"] {
      if let value = metadata[name]?.string, !value.isEmpty { reference[name] = .string(value) }
    }
    return reference
  }

  /// Writes what is told, until the task is cancelled.
  package func run() async {
    await queue.run { _ in
      while let note = self.waiting.withLock({ $0.popFirst() }) {
        if let write = self.correlation.withLock({ $0.write(note, .now(), .now) }) { await self.write(write) }
      }
      return .done
    }
  }

  private func write(_ write: EventCorrelation.Write) async {
    do throws(APIStatus) {
      switch write {
      case .create(let event): _ = try await client.create(.events, event)
      case .patch(let name, let patch, let whole):
        do throws(APIStatus) {
          _ = try await client.patch(.events, name, in: whole.namespace, .merge, patch)
        } catch {
          guard error.isNotFound else { throw error }
          _ = try await client.create(.events, whole)
        }
      }
    } catch {
      // Its namespace may be on its way out: nobody misses the event then.
      if !error.isCancelled, !error.isNamespaceTerminating {
        client.report("failed to record event: \(error.message)")
      }
    }
  }
}
