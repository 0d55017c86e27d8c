internal import ControllerRuntime
internal import KubeObject
internal import KubeTypes

/// The last event that said why each object is waiting. It is not repeated, so a cluster at rest writes nothing.
struct StandingEvents: Sendable {
  private var messages: [ObjectKey: String] = [:]

  mutating func report<Step>(
    _ object: some ResourceView, _ type: EventType, reason: String, message: String,
    in plan: inout ReconcilePlan<Step>
  ) {
    let text = object.uid + message
    guard messages.updateValue(text, forKey: object.key) != text else { return }
    plan.event(object, type, reason: reason, message: message)
  }

  mutating func forget(_ key: ObjectKey) { messages[key] = nil }
}
