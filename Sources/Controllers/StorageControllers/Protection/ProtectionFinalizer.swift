internal import ControllerRuntime
internal import KubeObject
internal import KubeTypes

/// A finalizer that keeps an object for as long as it is in use.
struct ProtectionFinalizer: Sendable {
  static let claim = Self(name: "kubernetes.io/pvc-protection")
  static let volume = Self(name: "kubernetes.io/pv-protection")
  static let attributesClass = Self(name: "kubernetes.io/vac-protection")

  let name: String

  /// Whether the object waits for this finalizer to be removed.
  func holds(_ object: some ResourceView) -> Bool {
    object.isDeleting && object.metadata.finalizers.contains(name)
  }

  /// Returns the request that adds the finalizer, or nil if the object has it or is being deleted.
  func addition(to object: some ResourceView) -> PlannedRequest? {
    guard !object.isDeleting, !object.metadata.finalizers.contains(name) else { return nil }
    return PlannedRequest(
      .update(object.with { $0.metadata.finalizers.append(name) }), ignoring: { $0.code == 404 })
  }

  func removal(from object: some ResourceView) -> PlannedRequest {
    let updated = object.with { $0.metadata.finalizers.removeAll { $0 == name } }
    return PlannedRequest(.update(updated), ignoring: { $0.code == 404 })
  }

  /// Adds the finalizer if it is missing, and removes it from an unused object that is being deleted.
  func plan(for object: (some ResourceView)?, isInUse: @autoclosure () -> Bool) -> Plan {
    var plan = Plan()
    guard let object else { return plan }
    if let addition = addition(to: object) { plan.send(all: [addition]) }
    if holds(object) && !isInUse() { plan.send(all: [removal(from: object)]) }
    return plan
  }
}
