package import KubeObject
internal import KubeSchema
package import KubeTypes

package enum EventType: String, Sendable {
  case normal = "Normal"
  case warning = "Warning"
}

/// Something to tell users about an object. The host writes it as an Event.
package struct RecordedEvent: Sendable {
  /// The object that an event is about.
  package struct Subject: Hashable, Sendable {
    package var apiVersion: String
    package var kind: String
    package var key: ObjectKey
    package var uid: String
    package var resourceVersion = ""
    /// For example `spec.containers{web}`.
    package var fieldPath = ""

    package init(apiVersion: String, kind: String, key: ObjectKey, uid: String) {
      self.apiVersion = apiVersion
      self.kind = kind
      self.key = key
      self.uid = uid
    }

    package init<Object: KindView>(_ object: Object) {
      let kind = Object.groupVersionKind
      self.init(apiVersion: kind.apiVersion, kind: kind.kind, key: object.key, uid: object.uid)
      resourceVersion = object.resourceVersion
    }
  }

  package var subject: Subject
  package var type: EventType
  /// One word in CamelCase.
  package var reason: String
  package var message: String
  /// The reporting component, such as `default-scheduler`. The controller manager fills it in for reconcilers.
  package var source: String
  /// The reporting node, if any.
  package var host = ""
  /// For example `Binding`.
  package var action = ""
  /// The reporting process, such as `default-scheduler-HOST`. With it and `action`, the Event has all that
  /// events.k8s.io requires.
  package var instance = ""
  /// A second object, such as the pod that preempts the subject.
  package var related: Subject?
  /// Those of the Event, for programs that read it.
  package var annotations: [String: String] = [:]

  package init(_ subject: Subject, _ type: EventType, reason: String, message: String, source: String = "") {
    self.subject = subject
    self.type = type
    self.reason = reason
    self.message = message
    self.source = source
  }

  package init(
    _ object: some ResourceView, _ type: EventType, reason: String, message: String, source: String = ""
  ) {
    self.init(Subject(object), type, reason: reason, message: message, source: source)
  }
}
