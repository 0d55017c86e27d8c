internal import KubeTypes

extension DeviceTaint {
  /// `None`, and any effect that a later version adds, does nothing.
  var preventsAllocation: Bool { effect == "NoSchedule" || evicts }
  var evicts: Bool { effect == "NoExecute" }

  func isTolerated(by toleration: DeviceToleration) -> Bool {
    ["", effect].contains(toleration.effect) && ["", key].contains(toleration.key)
      && (toleration.operator == "Exists" || toleration.value == value)
  }

  /// How long a pod may keep a device with this NoExecute taint, or nil for ever.
  ///
  /// As upstream, a toleration must name the effect here, although one without an effect suffices for allocation.
  func secondsTolerated(by tolerations: [DeviceToleration]) -> Int? {
    let limits = tolerations.filter { $0.effect == effect && isTolerated(by: $0) }.map(\.tolerationSeconds)
    return limits.contains(nil) ? nil : max(limits.compactMap { $0 }.min() ?? 0, 0)
  }
}
